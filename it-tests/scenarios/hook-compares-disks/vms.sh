# shellcheck shell=bash
# Small VMs whose guests never run. The scenario's steps source this file.

uri() { echo "qemu+tcp://10.77.1.$1/system"; }
on() { virsh -q -c "$(uri "$1")" "${@:2}"; }

# file PATH [MORE XML]
file() {
  echo "<disk type='file'><driver name='qemu' type='${1##*.}'/><source file='$1'/><target dev='vda'/>${2:-}</disk>"
}

# describe NAME DISK
describe() {
  echo "<domain type='qemu'><name>$1</name><memory unit='MiB'>16</memory><os><type machine='pc'>hvm</type></os>
    <features><acpi/></features><devices>$2<controller type='usb' model='none'/></devices></domain>" >/run/vm.xml
}

# create HOST NAME DISK
create() {
  describe "$2" "$3"
  on "$1" create /run/vm.xml --paused
}

# refused PATTERN COMMAND...
refused() {
  if "${@:2}" 2>/run/refusal; then
    echo "not refused: ${*:2}"
    return 1
  fi
  cat /run/refusal
  grep -q "$1" /run/refusal
}
