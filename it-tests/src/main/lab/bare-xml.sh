#!/usr/bin/env bash
# Inside a box: prints the definition of a VM without a guest, whose UUID ends in the number.
#
#   bare-xml.sh NAME NUMBER [DEVICE-XML...]
set -euo pipefail
cat <<XML
<domain type='qemu'>
  <name>$1</name>
  <uuid>fe000000-0000-4000-8000-$(printf %012d "$2")</uuid>
  <memory unit='MiB'>32</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type></os>
  <devices>
    ${*:3}
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
  </devices>
</domain>
XML
