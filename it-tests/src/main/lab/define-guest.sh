#!/usr/bin/env bash
# Defines a lab VM that has a panic device and a guest agent's channel, on the lab host on which it is run.
#
#   define-guest.sh NAME NUMBER ON_CRASH AGENT [DEVICE_XML]
#
# Its UUID is 5f000000-0000-4000-8000-00000000000NUMBER. AGENT is the number of seconds from its boot to its guest
# agent's start, `none` for a guest without one, or `idle` for a VM that boots nothing.
set -euo pipefail
name=$1 number=$2 on_crash=$3 agent=$4 device=${5:-}

boot="<kernel>/qf-guest/vmlinuz</kernel><initrd>/qf-guest/initrd</initrd>
    <cmdline>console=ttyS0 quiet nokaslr tsc=reliable no_timer_check mitigations=off"
case $agent in
    idle) boot="" ;;
    none) boot="$boot</cmdline>" ;;
    *) boot="$boot qf.agent=$agent</cmdline>" ;;
esac

cat >"/run/$name.xml" <<XML
<domain type='qemu'>
  <name>$name</name>
  <uuid>5f000000-0000-4000-8000-00000000000$number</uuid>
  <memory unit='MiB'>128</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type>$boot</os>
  <features><acpi/></features>
  <on_crash>$on_crash</on_crash>
  <devices>
    <disk type='file' device='disk'>
      <driver name='qemu' type='raw' cache='none' io='threads'/>
      <source file='/qf/vm/$name.raw'/><target dev='vda' bus='virtio'/><shareable/>
    </disk>
    <disk type='file' device='disk'>
      <source file='/run/qf-lab/host-name'/><target dev='vdb' bus='virtio'/><readonly/>
    </disk>
    <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
    <panic model='isa'/>
    <serial type='file'><source path='/var/log/qf/console-$name.log'/></serial>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
    $device
  </devices>
</domain>
XML
virsh define "/run/$name.xml"
