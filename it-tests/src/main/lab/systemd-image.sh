#!/bin/bash
# Prints the path of the system disk for hosts with kernels of their own: systemd-root.sh's Debian, with AppArmor and
# the servers and clients of real storage. The first run makes it.
set -euo pipefail
packages=(udev kmod apparmor nfs-common nfs-kernel-server open-iscsi tgt multipath-tools lvm2 drbd-utils
    etcd-server etcd-client)
root=$(bash "$(dirname "$0")/systemd-root.sh")
image=$root-$(md5sum <<<"${packages[*]}" | cut -c1-8).img

make_image() {
    local new=$image.root
    local inside=(env DEBIAN_FRONTEND=noninteractive unshare --mount --pid --fork --root="$new" --mount-proc)
    rm -rf --one-file-system "$new" "$image.new"
    cp -a "$root" "$new"
    cp /etc/hosts /etc/resolv.conf "$new/etc"
    printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$new/usr/sbin/policy-rc.d"
    "${inside[@]}" apt-get update
    "${inside[@]}" apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "${packages[@]}"
    rm -rf "$new"/usr/sbin/policy-rc.d "$new"/var/lib/apt/lists/* "$new"/var/cache/apt/{*.bin,archives/*.deb}
    mkdir "$new/shared"
    printf '#!/bin/sh\nmount -t hostfs none /shared && bash /shared/first-boot.sh\nexec /sbin/init\n' |
        install /dev/stdin "$new/sbin/lab-init"
    mkfs.ext4 -q -E lazy_itable_init=0 -d "$new" "$image.new" 4G
    rm -rf --one-file-system "$new"
    mv "$image.new" "$image"
}

exec 9>"$image.lock"
flock 9
[ -e "$image" ] || make_image >&2 </dev/null
echo "$image"
