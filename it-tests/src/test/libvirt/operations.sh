# shellcheck shell=bash
# Every operation of libvirt's qemu driver that creates a qemu, or changes a definition or a disk. See record.sh.
# The disks are shareable or the source is stopped where two processes open them: both daemons share one kernel's locks.

domain() {
  cat <<XML
<domain type='qemu'>
  <name>vm</name><uuid>fe000000-0000-4000-8000-000000000001</uuid><memory unit='MiB'>16</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type></os><features><acpi/></features>
  <devices>
    $1
    <disk type='file' device='cdrom'><target dev='hdc'/></disk>
    <controller type='scsi' model='virtio-scsi'/><controller type='usb' model='none'/><memballoon model='none'/>
  </devices>
</domain>
XML
}

disk() {
  echo "<disk type='file'><driver name='qemu' type='${1##*.}'/><source file='$PWD/$1'/><target dev='sda'/>${2:-}</disk>"
}

migrate() { "$1" migrate --unsafe "${@:3}" vm "$(uri "$2")"; }

# The client dies while the destination's hook runs.
broken_copy() {
  (echo $BASHPID >client && exec virsh -c "$(uri a)" migrate --offline --persistent vm "$(uri b)")
}

autostart() {
  rm -f a/run/libvirt/qemu/autostarted
  boot a
}

reconnect() { boot a && a resume vm; }

echo '# starts'
for image in base spare copy; do qemu-img create -q -f qcow2 $image.qcow2 1M; done
qemu-img create -q -f qcow2 -F qcow2 -b "$PWD/base.qcow2" top.qcow2
truncate -s 1M shared.raw other.raw cd.raw
domain "$(disk top.qcow2)" >vm.xml
op a create vm.xml --paused --validate
op a destroy vm
op a define vm.xml --validate
op a start vm
op a reboot vm
op a reset vm
op a suspend vm
op reconnect
op a save vm "$PWD/memory"
op a save-image-define "$PWD/memory" vm.xml --paused
op a restore "$PWD/memory"
op a managedsave vm --paused
op a managedsave-define vm vm.xml
op a start vm
op a managedsave vm
op a start vm --force-boot --paused --reset-nvram
op a dump vm "$PWD/core" --memory-only --crash
op b restore "$PWD/memory" --xml vm.xml --paused
op b destroy vm --graceful
op a autostart vm
op autostart
op a autostart vm --disable
op a domxml-to-native qemu-argv --domain vm
a suspend vm >/dev/null

echo '# definitions and devices'
op a define vm.xml
op a desc vm --live --config text
op a metadata vm urn:x --key x --set '<x/>' --live --config
op a setvcpus vm 1 --config
op a set-lifecycle-action vm crash restart --config
op a attach-disk vm "$PWD/spare.qcow2" sdb --subdriver qcow2 --persistent
op a blockresize vm sdb 2M
op a detach-disk vm sdb --persistent
op a change-media vm hdc "$PWD/cd.raw" --insert
op a change-media vm hdc --eject

echo '# snapshots'
op a snapshot-create-as vm internal
op a snapshot-revert vm internal
op a destroy vm
op a snapshot-create-as vm cold
op a snapshot-revert vm cold
op a snapshot-revert vm cold --paused
op a snapshot-revert vm cold --force
op a snapshot-revert vm internal
op a snapshot-delete vm internal --children
a resume vm >/dev/null
op a snapshot-create-as vm external --memspec "$PWD/external.memory"
op a snapshot-delete vm external
op a destroy vm
op a snapshot-create-as vm offline --disk-only
op a snapshot-delete vm offline
op a domrename vm renamed
a domrename renamed vm >/dev/null
a start vm --paused >/dev/null

echo '# block jobs and backups'
op a snapshot-create-as vm overlay --disk-only --no-metadata --atomic
op a blockcommit vm sda --active --shallow --pivot
op a blockpull vm sda --wait
op a blockcopy vm sda "$PWD/copy.qcow2" --reuse-external --format qcow2 --transient-job --pivot
op a checkpoint-create-as vm checkpoint
echo "<domainbackup mode='pull'><server transport='unix' socket='$PWD/nbd'/></domainbackup>" >pull.xml
op a backup-begin vm pull.xml
op a domjobabort vm
op a checkpoint-delete vm checkpoint
op a backup-begin vm
a destroy vm >/dev/null
a start vm --paused >/dev/null
op a snapshot-create-as vm halted --memspec "$PWD/halted.memory" --halt
op a snapshot-revert vm halted --paused
a destroy vm >/dev/null 2>&1 || true
op a undefine vm --snapshots-metadata --checkpoints-metadata --managed-save --nvram

echo '# volumes and other kinds of disk'
op a pool-create-as pool dir --target "$PWD"
op a vol-clone spare.qcow2 clone.qcow2 --pool pool
op a vol-resize clone.qcow2 3M --pool pool
op a vol-upload other.raw cd.raw --pool pool
op a vol-wipe other.raw --pool pool
op a vol-delete clone.qcow2 --pool pool
domain "<disk type='volume'><source pool='pool' volume='other.raw'/><target dev='sda'/></disk>" >volume.xml
op a create volume.xml --paused
a destroy vm >/dev/null
domain "$(disk base.qcow2 "<transient shareBacking='yes'/>")" >transient.xml
op a create transient.xml --paused
a destroy vm >/dev/null

echo '# migrations'
domain "$(disk shared.raw '<shareable/>')" >vm.xml
domain "$(disk other.raw '<shareable/>')" >other.xml
a define vm.xml >/dev/null
op migrate a b --offline --persistent --undefinesource
op migrate b a --offline --persistent --undefinesource --p2p
op a start vm --paused
op migrate a b --offline --persistent
op b start vm --paused
b destroy vm >/dev/null
op migrate a b --offline --persistent --dname vm
b dumpxml vm >copied.xml
op b undefine vm
op b create copied.xml --paused
b destroy vm >/dev/null
op broken_copy
# libvirt's job now blocks the domain until the daemon restarts.
for _ in $(seq 50); do if b dumpxml vm >copied.xml 2>/dev/null; then break; else sleep 0.1; fi; done
boot b
op b create copied.xml --paused
op migrate a b --offline --persistent
a resume vm >/dev/null # qemu 7.2 crashes at the second migration of a paused VM
op migrate a b --live
op migrate b a --live --persistent --undefinesource --p2p --auto-converge
op migrate a b --p2p --tunnelled
op migrate b a --live --suspend --abort-on-error --change-protection
a resume vm >/dev/null
op migrate a b --live --parallel --persistent --persistent-xml vm.xml --xml other.xml
b destroy vm >/dev/null
op b start vm --paused
b destroy vm >/dev/null
b undefine vm >/dev/null
domain "$(disk shared.raw)" >vm.xml
domain "$(disk other.raw)" >other.xml
a create vm.xml --paused >/dev/null
op migrate a b --live --copy-storage-all --xml other.xml --dname moved
op b destroy moved
