"""A real qemu with the default disk cache, on a block device and on the kernel's NFS. Periodic writeback is off, so
only a flush brings a write to the storage."""
import faulthandler
import json
import mmap
import os
import socket
import subprocess
import threading
import time
import uuid
from collections.abc import Callable

from rig import BLOCK, DISKS, EXPORT, Client, Server, make, sh, stored, write

NATIVE = os.environ["QF_NATIVE"]
RUN = "/run/qf"
DEVICE = "/dev/dm-0"
LINEAR = f"0 2048 linear {DISKS}b 0"


def expect(found: object, wanted: object) -> None:
    assert found == wanted, f"found {found!r} instead of {wanted!r}"


def until(condition: Callable[[], object]) -> None:
    while not condition():
        time.sleep(0.1)


def notes() -> list[str]:
    return os.listdir(f"{RUN}/late")


class Vm:
    def __init__(self, disk: str, is_followed: bool = True) -> None:
        self.uuid = str(uuid.uuid4())
        self.process = subprocess.Popen(
            ["qemu-system-x86_64", "-S", "-m", "2", "-accel", "tcg,tb-size=1", "-nodefaults", "-display", "none",
             "-uuid", self.uuid, "-qmp", "stdio", "-drive", f"file={disk},format=raw,if=virtio,id=disk"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.call("qmp_capabilities")
        if is_followed:
            start = sh(f"cut -d' ' -f22 /proc/{self.process.pid}/stat").strip()
            name = f"{self.uuid}.{self.process.pid}.{start}"
            sh(f"{NATIVE}/qf-fence-helper --run {RUN} --follow {name}")
            until(lambda: notes() and os.path.getsize(f"{RUN}/late/{name}.cached"))

    def call(self, command: str, arguments: dict[str, str] | None = None) -> None:
        assert self.process.stdin and self.process.stdout
        print(json.dumps({"execute": command, "arguments": arguments or {}}), file=self.process.stdin, flush=True)
        assert any(line.startswith('{"return"') for line in self.process.stdout)

    def write(self, fill: bytes) -> None:
        self.call("human-monitor-command", {"command-line": f'qemu-io disk "write -q -P {ord(fill)} 0 {BLOCK}"'})

    def crash(self) -> None:
        self.process.kill()

    def is_fenced(self) -> bool:
        line = f"fence v1 boot={sh('cat /proc/sys/kernel/random/boot_id').strip()} counter=1 vms={self.uuid}"
        answer = sh(f"echo {line} | {NATIVE}/qf-fence-helper --self --run {RUN} --virsh /bin/false")
        return bool(json.loads(answer)["verdict"] == "confirmedDead")

    def await_fence(self) -> None:
        until(self.is_fenced)
        self.process.wait()

    def await_follower(self) -> None:
        self.process.wait()
        until(lambda: not notes())


def on_the_lun() -> bytes:
    """The first byte as another host reads it."""
    with open(os.open(f"{DISKS}b", os.O_RDONLY | os.O_DIRECT), "rb", 0) as lun, mmap.mmap(-1, BLOCK) as block:
        lun.readinto(block)
        return block[:1]


def write_elsewhere(fill: bytes) -> None:
    lun = os.open(f"{DISKS}b", os.O_RDWR | os.O_DIRECT)
    write(lun, fill)
    os.close(lun)


def dirty_device(fill: bytes, is_followed: bool = True) -> Vm:
    write_elsewhere(b"-")
    vm = Vm(DEVICE, is_followed)
    vm.write(fill)
    expect(on_the_lun(), b"-")
    return vm


def route(table: str) -> None:
    sh(f"dmsetup load lun --table '{table}' && dmsetup resume --noudevsync --nolockfs --noflush lun")


def only_the_last_close_flushes_a_device() -> int:
    """Returns a descriptor that keeps the device open, as the map of a partition does."""
    vm = dirty_device(b"a", is_followed=False)
    vm.crash()
    vm.process.wait()
    expect(on_the_lun(), b"a")
    holder = os.open(DEVICE, os.O_RDONLY)
    vm = dirty_device(b"b", is_followed=False)
    vm.crash()
    vm.process.wait()
    expect(on_the_lun(), b"-")
    os.fsync(holder)
    expect(on_the_lun(), b"b")
    return holder


def every_end_flushes_a_device(holder: int) -> None:
    dirty_device(b"c", is_followed=False).await_fence()
    expect(on_the_lun(), b"c")
    write_elsewhere(b"x")
    expect(os.pread(holder, 1, 0), b"x")
    vm = dirty_device(b"d")
    vm.crash()
    vm.await_follower()
    expect(on_the_lun(), b"d")
    write_elsewhere(b"y")
    expect(os.pread(holder, 1, 0), b"y")


def a_hanging_device_keeps_the_vm(crashes: bool) -> None:
    vm = dirty_device(b"e", is_followed=crashes)
    sh("dmsetup suspend --noudevsync --nolockfs --noflush lun")
    if crashes:
        vm.crash()
        vm.process.wait()
    assert not vm.is_fenced()
    assert vm.process.wait() and notes()
    route(LINEAR)
    vm.await_fence()
    expect(on_the_lun(), b"e")


def a_failed_device_gets_no_write_later(crashes: bool) -> None:
    vm = dirty_device(b"f")
    route("0 2048 error")
    if crashes:
        vm.crash()
        vm.await_follower()
    vm.await_fence()
    route(LINEAR)
    write_elsewhere(b"z")
    os.sync()
    expect(on_the_lun(), b"z")


def a_start_drops_stale_pages(holder: int) -> None:
    def answer() -> None:
        for line in b"free\n", b"allow 1\n":
            with agent.accept()[0] as call:
                call.recv(4096)
                call.sendall(line)

    write_elsewhere(b"o")
    os.posix_fadvise(holder, 0, 0, os.POSIX_FADV_DONTNEED)
    expect(os.pread(holder, 1, 0), b"o")
    write_elsewhere(b"n")
    expect(os.pread(holder, 1, 0), b"o")
    with socket.create_server(f"{RUN}/socket", family=socket.AF_UNIX) as agent:
        threading.Thread(target=answer, daemon=True).start()
        sh(f"""
            printf '%s\\n' mode=enforce socket={RUN}/socket run={RUN} deadline-ms=60000 >{RUN}/hook
            echo "<uuid>{uuid.uuid4()}</uuid><disk type='block'><source dev='{DEVICE}'/></disk>" |
                {NATIVE}/qf-hook --conf {RUN}/hook vm start begin -""")
    expect(os.pread(holder, 1, 0), b"n")


def dirty_file(client: Client, name: str) -> Vm:
    make(name, b"-")
    os.chmod(f"{EXPORT}/{name}", 0o666)
    vm = Vm(f"{client.mount}/{name}")
    vm.write(b"w")
    expect(stored(name), b"-")
    return vm


def a_hard_mount_keeps_the_vm(client: Client, crashes: bool) -> None:
    name = f"hard-{crashes}"
    vm = dirty_file(client, name)
    client.cut()
    if crashes:
        vm.crash()
    assert not vm.is_fenced()
    client.mend()
    vm.await_fence()
    expect(stored(name), b"w")


def a_soft_mount_sends_no_write_later(client: Client, cut: Callable[[], None], mend: Callable[[], None]) -> None:
    vm = dirty_file(client, client.name)
    cut()
    vm.await_fence()
    mend()
    make(client.name, b"z")
    os.sync()
    # The server answers in order, so whatever the client still had has arrived then.
    until(lambda: subprocess.run(["stat", "-f", client.mount], stdout=subprocess.DEVNULL).returncode == 0)
    expect(stored(client.name), b"z")


def main() -> None:
    faulthandler.dump_traceback_later(600, exit=True)
    server = Server(lease=3600, grace=3600)
    sh(f"""
        echo 360000 | tee /proc/sys/vm/dirty_expire_centisecs >/proc/sys/vm/dirty_writeback_centisecs
        modprobe -d $KERNEL dm-mod
        dmsetup create --noudevsync lun --table '{LINEAR}'
        mkdir -p {RUN}/late
        printf 'boot=%s\\ncounter=1\\njoined=1\\n' $(cat /proc/sys/kernel/random/boot_id) >{RUN}/incarnation""")
    holder = only_the_last_close_flushes_a_device()
    every_end_flushes_a_device(holder)
    a_start_drops_stale_pages(holder)
    hard = Client(1)
    for crashes in False, True:
        a_hanging_device_keeps_the_vm(crashes)
        a_failed_device_gets_no_write_later(crashes)
        a_hard_mount_keeps_the_vm(hard, crashes)
    soft = Client(2, "vers=3,nolock,softerr,timeo=10,retrans=1")
    a_soft_mount_sends_no_write_later(soft, soft.cut, soft.mend)
    # After a cut, NFSv4 fails no request before TCP has given up, which takes minutes.
    a_soft_mount_sends_no_write_later(Client(3, "vers=4,softerr,timeo=10,retrans=1"), server.stop, server.start)


main()
