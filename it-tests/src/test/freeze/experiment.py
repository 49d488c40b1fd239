"""Does qf-freeze hold back queued writes? Prints a line of JSON per trial; see docs/internals/freeze-experiment.md.

    fetch-kernel.sh    # once, for nfs
    sandbox.sh /usr/bin/python3 /PATH/experiment.py nfs|rbd [TRIAL...]
"""
import json
import select
import socket
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path
from typing import NamedTuple

from hosts import CLIENT, HERE, LAB, SERVER, SERVER6, UUID, Container, Machine, sh, until

SO_RCVBUFFORCE, ETH_P_ALL, ETH_P_IP, ETH_P_IPV6 = 33, 3, 0x0800, 0x86DD


class Trial(NamedTuple):
    name: str
    outage: str
    guard: str = "freeze"
    answer: str = "ok"
    server: str = SERVER
    seconds: int = 10
    reconnect: bool = False
    recover_locks: bool = False


COMMON = [
    Trial("no-guard", "cut", guard="none"),
    Trial("firewall-rule", "cut", guard="nftables"),
    Trial("cut", "cut"),
    Trial("no-outage", "none"),
    Trial("reconnect", "cut", reconnect=True, seconds=20),
    Trial("neighbour", "neighbour"),
    Trial("qdisc", "qdisc", answer="packets wait in the queueing discipline of eth0"),
]
LONG = Trial("two-minutes", "cut", seconds=120)


class Nfs:
    trials = COMMON + [
        Trial("neighbour-filter-only", "neighbour", guard="filter-only"),
        Trial("carrier", "carrier"),
        Trial("ring", "ring", answer="packets wait in the network card eth0"),
        Trial("ipv6-neighbour-filter-only", "neighbour", guard="filter-only", server=SERVER6),
        Trial("ipv6-neighbour", "neighbour", server=SERVER6),
        Trial("ipv6-reconnect", "cut", reconnect=True, server=SERVER6, seconds=20),
        LONG,
        LONG._replace(name="two-minutes-recover-locks", recover_locks=True),
    ]
    interface = "br0"

    def __init__(self):
        self.host = Machine()
        Path("disks").mkdir()
        subprocess.Popen(["bash", LAB / "nfs-server.sh", Path("nfs").resolve(), "::", Path("disks").resolve()])
        until("the NFS server listens", lambda: sh("ss -Hltn sport 2049"))
        self.host.check("mkdir /vm; sysctl -w vm.dirty_expire_centisecs=50 vm.dirty_writeback_centisecs=50")
        self.host.check("ip link set eth1 up")
        if self.host.check("uname -r").startswith("6.1."):  # later virtio drivers report their ring
            assert "eth1 (driver virtio_net) does not report" in self.host.qf_freeze("check")
        self.host.check("ip link set eth1 down")

    def start(self, trial):
        self.name = trial.name
        self.host.check(f"echo {int(trial.recover_locks)} >/sys/module/nfs/parameters/recover_lost_locks")
        protocol, name = ("tcp6", f"[{SERVER6}]") if trial.server == SERVER6 else ("tcp", SERVER)
        self.host.check(f"/tools/mount -t nfs4 -o vers=4.1,proto={protocol},addr={trial.server},hard {name}:/vm /vm")
        self.host.check(f"/tools/qemu-system-writer /vm/{trial.name} -uuid {UUID} 2>/run/errors & writer=$!")

    def numbers(self):
        files = [Path(f"disks/{self.name}.{kind}") for kind in ("direct", "cached")]
        return [int(file.read_bytes()[:8] or 0) if file.exists() else 0 for file in files]

    def vcpu(self):
        return int(self.host.check("head -n 1 /run/vcpu"))

    def stop(self):
        self.host.check("sleep 1; kill -9 $writer; wait; until umount /vm; do sleep 1; done")
        return self.host.check("cat /run/errors")


class Rbd:
    """The writer is no qemu, so it is not stopped: librbd goes on queueing and reconnecting behind the filter."""
    trials = COMMON + [LONG]
    interface = "eth0"

    def __init__(self):
        import rados
        self.host = Container()
        with open("ceph.log", "w") as log:
            subprocess.Popen(["bash", LAB / "ceph.sh", Path("ceph").resolve(), SERVER, "3300"], stdout=log, stderr=log)
        until("Ceph is up", Path("ceph/ready").exists, 180)
        self.cluster = rados.Rados(conffile="ceph/ceph.conf", conf={"rbd_cache": "false"})
        self.cluster.connect()
        self.pool = self.cluster.open_ioctx("quorum")

    def start(self, trial):
        import rbd
        rbd.RBD().create(self.pool, trial.name, 1 << 20, old_format=False, features=rbd.RBD_FEATURE_LAYERING)
        self.image = rbd.Image(self.pool, trial.name, read_only=True)
        self.writer = self.host.start(f"exec {sys.executable} '{HERE}/rbd_writer.py' ceph/ceph.conf {trial.name}")

    def numbers(self):
        return [int(self.image.read(0, 8).strip(b"\0") or 0)]

    def vcpu(self):
        return None

    def stop(self):
        self.writer.kill()
        self.writer.wait()
        self.image.close()
        return ""


def set_outage(storage, kind, on):
    host = storage.host
    if kind in ("cut", "neighbour"):
        sh("nft add rule netdev switch cut drop" if on else "nft flush chain netdev switch cut")
    if kind == "neighbour" and on:
        # The default gives up after 3 s and starts again, which would make the trial a matter of luck.
        for family in ("ipv4", "ipv6"):
            host.check(f"sysctl -w net.{family}.neigh.{storage.interface}.mcast_solicit=60")
        host.check(f"{host.tools}ip neigh flush all")
    if kind == "qdisc":
        limit = "rate 8bit burst 1600" if on else "rate 1gbit burst 1000000"
        host.check(f"{host.tools}tc qdisc replace dev eth0 root handle 1: tbf {limit} limit 1000000")
    if kind == "carrier":
        host.monitor("set_link", name="card", up=not on)
    if kind == "ring":
        host.transmit(not on)


def close(host, guard):
    if guard == "freeze":
        return host.qf_freeze("freeze")
    if guard == "filter-only":
        host.check("/tools/filter-only")
    if guard == "nftables":
        host.check(f"{host.tools}nft 'add table inet t; add chain inet t c"
                   " { type filter hook output priority 0; policy drop; }'")
    return "ok"


def begin_capture():
    capture = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
    capture.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 26)
    capture.bind(("port", ETH_P_ALL))
    return capture


def end_capture(capture):
    """Counts the host's TCP segments: as "data", or if they are empty by their flags."""
    segments = Counter()
    with capture:
        while select.select([capture], [], [], 0)[0]:
            packet, (_, protocol, direction, *_) = capture.recvfrom(65535)
            if direction == socket.PACKET_OUTGOING:
                continue
            if protocol == ETH_P_IP and packet[9] == socket.IPPROTO_TCP:
                tcp = packet[4 * (packet[0] & 15):int.from_bytes(packet[2:4], "big")]
            elif protocol == ETH_P_IPV6 and packet[6] == socket.IPPROTO_TCP:
                tcp = packet[40:]
            else:
                continue
            flags = "+".join(name for bit, name in enumerate("FIN SYN RST PSH ACK".split()) if tcp[13] >> bit & 1)
            segments["data" if len(tcp) > 4 * (tcp[12] >> 4) else flags] += 1
    return segments


def await_link(host, server):
    until("the link works", lambda: host.run(f"busybox ping -c 1 -W 1 {server}")[0] == 0)


def play(storage, trial):
    host = storage.host
    must_hold = trial.guard == "freeze" and trial.answer == "ok"
    await_link(host, trial.server)
    storage.start(trial)
    until("the writers write", lambda: min(storage.numbers()) > 3)
    assert host.qf_freeze("check") == "ok", host.qf_freeze("check")
    set_outage(storage, trial.outage, True)
    time.sleep(0.5 if trial.outage == "ring" else 3)  # the driver resets a card that hangs for long
    began = time.monotonic()
    answer = close(host, trial.guard)
    took = round(time.monotonic() - began, 2)
    capture = begin_capture()
    time.sleep(0.5)  # for the server to store what it has received
    closed, vcpu = storage.numbers(), storage.vcpu()
    host.check(f"{host.tools}nft flush ruleset")
    set_outage(storage, trial.outage, False)
    await_link(host, trial.server)
    if trial.reconnect:
        assert sh(f"ss -HKt dst {CLIENT} or dst [fd77::2]"), "no connection was reset"
    if must_hold:
        time.sleep(trial.seconds)
    else:
        until("the control's queued writes land", lambda: storage.numbers() != closed)
    later, segments = storage.numbers(), end_capture(capture)
    assert trial.guard != "freeze" or storage.vcpu() == vcpu, "a thread of the VM ran on"
    if trial.guard in ("freeze", "filter-only"):
        assert host.qf_freeze("resume") == "ok"
    resumed = until("the writers go on", lambda: all(a > b + 3 for a, b in zip(storage.numbers(), later)), 180)
    errors = storage.stop()
    print(json.dumps({
        "storage": sys.argv[1], "kernel": host.check("uname -r").split("-")[0], "trial": trial.name,
        "guard": trial.guard, "answer": answer, "closeSeconds": took, "numbersAtClose": closed, "numbersLater": later,
        "tcpSegments": segments, "resumeSeconds": resumed, "writeErrors": errors}), flush=True)
    # The kernel answers for a closed socket from the root control group, which is outside a container's filter.
    leaked = set(segments) - ({"RST", "RST+ACK"} if host.scope == "container" else set())
    if errors and trial != LONG:  # that one outlasts the NFS server's lease, and loses its lock
        return False
    return answer == trial.answer and (not must_hold or (later == closed and not leaked))


def main():
    kind = {"nfs": Nfs, "rbd": Rbd}[sys.argv[1]]
    trials = {trial.name: trial for trial in kind.trials}
    chosen = [trials[name] for name in sys.argv[2:] or trials]
    storage = kind()
    sh("nft 'add table netdev switch'")
    sh("nft 'add chain netdev switch cut { type filter hook ingress device port priority 0; }'")
    failed = [trial.name for trial in chosen if not play(storage, trial)]
    assert not failed, failed


if __name__ == "__main__":
    main()
