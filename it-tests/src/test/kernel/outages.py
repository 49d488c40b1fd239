"""Measures what docs/reference/nfs.md says about outages. Its argument is the server's lease in seconds."""
import faulthandler
import os
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable

from rig import EXPORT, Client, Server, look, make, sh, stored, write

LEASE = int(sys.argv[1])
SOFT = "softerr,timeo=50,retrans=2"
threads = ThreadPoolExecutor(16)


def seconds_until(what: str, is_done: Callable[[], bool]) -> float:
    begun = time.monotonic()
    while not is_done():
        time.sleep(1)
    took = time.monotonic() - begun
    print(f"{what}: {took:.1f} s\n", end="")
    return took


def writes(fd: int, fill: bytes) -> bool:
    try:
        write(fd, fill)
        return True
    except OSError:
        return False


class Qemu:
    """qemu's block layer, which locks an image as a VM does."""

    def __init__(self, client: Client, image: str) -> None:
        self.path = f"{client.mount}/{image}"
        self.process = subprocess.Popen(
            ["qemu-io"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0)
        self.answer()

    def answer(self) -> bytes:
        said = b""
        while not said.endswith(b"qemu-io> "):
            assert self.process.stdout and self.process.poll() is None, said
            said += self.process.stdout.read(4096)
        return said

    def ask(self, command: str) -> bytes:
        assert self.process.stdin
        self.process.stdin.write(command.encode() + b"\n")
        return self.answer()

    def writes(self) -> bool:
        return b"wrote" in self.ask("write 0 4k")

    def starts(self) -> bool:
        self.ask(f"open -n {self.path}")
        return self.writes()


def a_dead_client_keeps_its_lock_for_the_lease(victim: Client, survivor: Client) -> None:
    sh(f"qemu-img create -f qcow2 {EXPORT}/locked 1M")
    old, new = Qemu(victim, "locked"), Qemu(survivor, "locked")
    assert old.starts()
    make("beats")
    make("delegated")
    other, lane = victim.lane("beats"), survivor.lane("beats")
    assert not other.write(b"a") and not lane.write(b"a")
    os.close(os.open(f"{victim.mount}/delegated", os.O_RDONLY))
    assert "DELEG" in sh("cat /proc/locks")
    victim.cut()
    start = threads.submit(seconds_until, "another host takes the image lock", new.starts)
    recall = threads.submit(survivor.open, "delegated")
    time.sleep(1)
    assert not lane.write(b"b") and not recall.done(), "a heartbeat waited for the dead client"
    assert LEASE - 5 < start.result() < LEASE + 20
    victim.mend()
    assert not old.writes(), "qemu wrote without its lock"
    assert look(old.path) == "read"
    assert not old.writes(), "a lost lock came back"


def a_soft_mount_fails_the_guest_and_the_check(client: Client, version: str) -> None:
    make(client.name)
    fd, path = client.open(client.name), f"{client.mount}/{client.name}"
    assert writes(fd, b"a") and look(path) == "read"
    client.cut()
    guest = threads.submit(seconds_until, f"{version}, the guest's first error", lambda: not writes(fd, b"b"))
    for which in "first", "second":
        seconds_until(f"{version}, the {which} check fails", lambda: look(path).startswith("lost"))
    guest.result()
    assert not writes(fd, b"c")
    client.mend()
    seconds_until(f"{version}, the check works again", lambda: look(path) == "read")
    time.sleep(5)
    assert stored(client.name) == b"a", "a failed write has landed"
    os.close(fd)


def heartbeats_pause_no_longer_than_an_open_file(server: Server, missing: Client, hard: Client, soft: Client) -> None:
    make("cell")
    make("kept")
    fd, lanes = hard.open("kept"), [client.lane("cell") for client in (missing, hard, soft)]
    assert not any(lane.write(b"a") for lane in lanes)
    missing.cut()
    server.stop()
    kept = threads.submit(seconds_until, "restart, an open file", lambda: writes(fd, b"b"))
    beat = threads.submit(seconds_until, "restart, the lane", lambda: not lanes[1].write(b"b"))
    assert lanes[2].write(b"b"), "the soft mount has not timed out"
    assert "/cell" in sh(f"ls -l /proc/{lanes[2].process.pid}/fd"), "the lane closed its file after a timeout"
    server.start()
    assert beat.result() < kept.result() + 2
    seconds_until("restart, the lane after its timeout", lambda: not lanes[2].write(b"c"))


def main() -> None:
    faulthandler.dump_traceback_later(600, exit=True)
    server = Server(lease=LEASE)
    victim, survivor = Client(1), Client(2)
    soft = {"NFS 4": Client(3, f"vers=4,{SOFT}"), "NFS 3": Client(4, f"vers=3,nolock,{SOFT}")}
    cuts = [threads.submit(a_soft_mount_fails_the_guest_and_the_check, soft[version], version) for version in soft]
    a_dead_client_keeps_its_lock_for_the_lease(victim, survivor)
    for cut in cuts:
        cut.result()
    impatient = Client(5, "vers=4,softerr,timeo=10,retrans=2")
    heartbeats_pause_no_longer_than_an_open_file(server, victim, survivor, impatient)


main()
