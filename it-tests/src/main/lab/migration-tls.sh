#!/usr/bin/env bash
# Inside a box: gives libvirt and qemu keys for TLS, where qf cell apply would put them. Restart libvirtd afterwards.
# Run it on one host after the other. All hosts share the key that the first one makes.
set -euo pipefail
keys=/qf/vm/migration-keys
if mkdir "$keys" 2>/dev/null; then
    make=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
    "${make[@]}" -subj /CN=ca -keyout $keys/ca.key -out $keys/ca.pem
    "${make[@]}" -subj /CN=host -keyout $keys/key.pem -out $keys/cert.pem -CA $keys/ca.pem -CAkey $keys/ca.key \
        -addext basicConstraints=CA:FALSE -addext "subjectAltName=$(seq -s, -f IP:10.77.1.%g 9)"
fi
install -D /dev/null /etc/pki/quorumfence/hosts
install -D $keys/ca.pem /etc/pki/CA/cacert.pem
install -D $keys/ca.pem /etc/pki/qemu/ca-cert.pem
for side in server client; do
    install -D $keys/cert.pem /etc/pki/libvirt/${side}cert.pem
    install -D $keys/key.pem /etc/pki/libvirt/private/${side}key.pem
    install $keys/cert.pem /etc/pki/qemu/$side-cert.pem
    install $keys/key.pem /etc/pki/qemu/$side-key.pem
done
sed -i 's/^listen_tls = 0/listen_tls = 1/' /etc/libvirt/libvirtd.conf
