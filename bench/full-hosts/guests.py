"""Halted VMs with two disks and a network card, which cost the machine almost nothing once they run."""
import time
import uuid

from cell import Cell, each, read, run

# Pacemaker's VirtualDomain finds the name only on a line of its own.
XML = """<domain type='qemu'>
<name>{name}</name>
<uuid>{uuid}</uuid><memory unit='MiB'>16</memory><vcpu>1</vcpu>
<os><type arch='x86_64' machine='pc'>hvm</type><loader type='rom'>/qf/vm/halt.rom</loader></os>
<features><acpi/></features><devices>
<disk type='file' device='disk'><driver name='qemu' type='qcow2' cache='none'/>
<source file='/qf/vm/{name}-a.qcow2'/><target dev='vda' bus='virtio'/></disk>
<disk type='file' device='disk'><driver name='qemu' type='raw' cache='none'/>
<source file='/qf/vm/{name}-b.raw'/><target dev='vdb' bus='virtio'/></disk>
<interface type='bridge'><source bridge='br0'/><model type='virtio'/><rom enabled='no'/></interface>
<serial type='pty'/><channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
<controller type='usb' model='none'/><memballoon model='virtio'/></devices></domain>
"""
# Stops the timer, then halts.
ROM = bytes(65520) + bytes.fromhex("b030e643e640e640faf4ebfd").ljust(16, b"\0")
Places = dict[str, list[str]]


def uuid_of(name: str) -> str:
    return str(uuid.uuid5(uuid.NAMESPACE_OID, name))


def names(prefix: str, count: int) -> list[str]:
    return [f"{prefix}-vm{number:03}" for number in range(1, count + 1)]


class Guests:
    def __init__(self, cell: Cell) -> None:
        self.cell = cell
        self.storage = cell.lab / "storage/vm"
        (self.storage / "halt.rom").write_bytes(ROM)
        run("qemu-img", "create", "-f", "qcow2", cell.lab / "empty.qcow2", "64M")
        self.image = (cell.lab / "empty.qcow2").read_bytes()

    def runs(self, host: str, name: str) -> bool:
        """By libvirt's own file, so that looking adds no calls."""
        return "<domstatus state='running'" in read(self.cell.root(host) / f"run/libvirt/qemu/{name}.xml")

    def virsh(self, places: Places, commands: str, at_once: int) -> str:
        """On all hosts at once; {} stands for each VM. Returns the errors."""
        script = f"xargs -r -P {at_once} -I{{}} virsh -q '{commands}' 2>&1 >/dev/null || true"
        return "".join(each(lambda host: self.cell.inside(host, script, "\n".join(places[host])), places))

    def fill(self, places: Places) -> None:
        """Starts those that do not run. A hook may refuse a start while another host is too busy to list its VMs."""
        for host, vms in places.items():
            for name in vms:
                definition = self.cell.lab / f"boxes/{host}/ctl/{name}.xml"
                if not definition.exists():
                    (self.storage / f"{name}-a.qcow2").write_bytes(self.image)
                    with open(self.storage / f"{name}-b.raw", "wb") as disk:
                        disk.truncate(1 << 20)
                    definition.write_text(XML.format(name=name, uuid=uuid_of(name)))
        errors = ""
        for at_once in (6 // len(places), 1, 1, 1, 1, 0):
            missing = {host: [name for name in vms if not self.runs(host, name)] for host, vms in places.items()}
            if not any(missing.values()):
                return
            if at_once:
                time.sleep(2 if errors else 0)
                errors = self.virsh(missing, "define /run/qf-lab/{}.xml; start {}", at_once)
        raise RuntimeError(f"some VMs do not start: {errors[-600:]}")

    def delete(self, places: Places) -> None:
        self.virsh(places, "destroy {}; undefine {}", 5)
        for name in (name for vms in places.values() for name in vms):
            for disk in self.storage.glob(f"{name}-*"):
                disk.unlink()
