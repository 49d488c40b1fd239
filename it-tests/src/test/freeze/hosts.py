"""The hosts that these tests freeze. Their peer and server is the sandbox itself, behind the interface `port`."""
import json
import os
import socket
import subprocess
import time
from pathlib import Path

assert os.environ.get("QF_FREEZE_SANDBOX"), "run this through sandbox.sh"

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parents[3]
LAB = CHECKOUT / "it-tests/src/main/lab"
PROGRAM = Path("/run/qf-freeze")  # a link in the sandbox, so that commands need not quote the checkout's path
SERVER, SERVER6, CLIENT, CLIENT6 = "10.77.9.1", "fd77::1", "10.77.9.2", "fd77::2"
PEER_PORT = 7000
UUID = "00000000-0000-4000-8000-000000000001"


def sh(command):
    return subprocess.check_output(["bash", "-ec", command], text=True, timeout=600).strip()


def until(what, condition, seconds=60):
    """Returns how long it took."""
    began = time.monotonic()
    while not condition():
        assert time.monotonic() - began < seconds, f"not within {seconds} s: {what}"
        time.sleep(0.05)
    return round(time.monotonic() - began, 1)


def has_ipv6():
    try:
        socket.socket(socket.AF_INET6).close()
        return True
    except OSError:
        return False


def addresses(ip, device, v4, v6):
    script = f"{ip} link set {device} up; {ip} addr add {v4}/24 dev {device}"
    return f"{script}; {ip} addr add {v6}/64 dev {device} nodad" if has_ipv6() else script


class Host:
    def check(self, command):
        code, text = self.run(command)
        assert code == 0, f"{command}: {text}"
        return text

    def qf_freeze(self, verb, more=""):
        code, text = self.run(f"{self.program} {verb} --scope {self.scope} --run /run/trial --port {PEER_PORT} {more}")
        assert code == (0 if text == "ok" else 69), f"exit code {code}: {text}"
        return text


class Container(Host):
    """A network namespace whose processes are in the sandbox's control group."""
    program, scope, tools = PROGRAM, "container", ""

    def __init__(self):
        if not PROGRAM.exists():
            PROGRAM.symlink_to(CHECKOUT / "host-agent/target/native/qf-freeze")
        sh("ip netns add host; ip link add port type veth peer name eth0 netns host; ip -n host link set lo up")
        sh(addresses("ip", "port", SERVER, SERVER6))
        sh(addresses("ip -n host", "eth0", CLIENT, CLIENT6))

    def start(self, command, **options):
        script = f"echo 0 >/run/group/cgroup.procs; {command}"
        return subprocess.Popen(["nsenter", "--net=/run/netns/host", "bash", "-ec", script], text=True, **options)

    def run(self, command):
        process = self.start(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        text = process.communicate(timeout=60)[0]
        return process.returncode, text.strip()


class Machine(Host):
    """An emulated machine with Debian's kernel. Its address is on a bridge over a bond over an e1000 card."""
    program, scope, tools = "/tools/qf-freeze", "machine", "/tools/"

    def __init__(self):
        sh(f"bash '{HERE}/image.sh' \"$PWD\" '{CHECKOUT}'; ip tuntap add port mode tap")
        sh(addresses("ip", "port", SERVER, SERVER6))
        self.qemu = subprocess.Popen(
            "qemu-system-x86_64 -machine pc,accel=tcg -cpu qemu64 -m 384 -nodefaults -display none -qmp stdio"
            " -netdev tap,id=cable,ifname=port,script=no,downscript=no -device e1000,netdev=cable,id=card"
            " -netdev hubport,id=spare,hubid=0 -device virtio-net-pci,netdev=spare -kernel vmlinux -initrd initrd"
            " -serial file:console -serial unix:shell,server=on,wait=off -append".split()
            + ["console=ttyS0 quiet nokaslr tsc=reliable no_timer_check mitigations=off iomem=relaxed"],
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True)
        self.monitor("qmp_capabilities")
        line = socket.socket(socket.AF_UNIX)
        until("qemu listens", lambda: line.connect_ex("shell") == 0)
        line.settimeout(180)
        self.shell = line.makefile("rw")
        assert "@ready\n" in self.shell
        self.check("for m in /modules/*.ko; do insmod $m; done; mkdir /run/trial; mount -t cgroup2 none /sys/fs/cgroup")
        for link in ("add bond type bond mode active-backup miimon 100", "add br0 type bridge", "set eth0 master bond",
                     "set bond master br0 up"):
            self.check(f"/tools/ip link {link}")
        self.check("ip link set lo up; " + addresses("/tools/ip", "br0", CLIENT, CLIENT6))
        # Packets then wait in a stalled ring, and not before it.
        self.check("echo 1000000 >/sys/class/net/eth0/queues/tx-0/byte_queue_limits/limit_min")

    def monitor(self, command, **arguments):
        print(json.dumps({"execute": command, "arguments": arguments}), file=self.qemu.stdin, flush=True)

    def run(self, command):
        print(command, file=self.shell, flush=True)
        text = ""
        for line in self.shell:
            if line.startswith("@"):
                return int(line[1:]), text.strip()
            text += line
        raise AssertionError("the machine has ended")

    def transmit(self, enabled):
        """Switches the card's transmitter. Packets stay in its ring meanwhile, as under a switch's pause frames."""
        control = int(self.check("head -n 1 /sys/class/net/eth0/device/resource").split()[0], 16) + 0x400
        self.check(f"devmem {control} 32 $(($(devmem {control}) & ~2 | {2 if enabled else 0}))")
