#!/usr/bin/env bash
# Defines a VM without a guest system on a new shared image, and starts it.
#
#   start-small-vm.sh NAME UUID
set -euo pipefail
qemu-img create -q -f qcow2 "/qf/vm/$1.qcow2" 4M
virsh -q define <(small-vm.sh "$1" "$2" "/qf/vm/$1.qcow2")
virsh -q start "$1"
