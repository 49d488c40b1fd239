#!/usr/bin/env bash
# Gives the host the values of both secrets, the bridge of network lan, and network admin.
set -euo pipefail
for n in 1 2; do
    echo "test value" | virsh -q secret-set-value "5e000000-0000-4000-8000-00000000000$n" --plain --file /proc/self/fd/0
done
ip link add br7 up type bridge
ip address add 10.78.0.1/24 dev br7
echo "<network><name>admin</name><forward mode='bridge'/><bridge name='br7'/></network>" |
    virsh -q net-create /proc/self/fd/0
