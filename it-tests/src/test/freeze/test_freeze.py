"""qf-freeze on this kernel, with invented mounts and adapters: sandbox.sh /usr/bin/python3 /PATH/test_freeze.py"""
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path

from hosts import CLIENT, PEER_PORT, PROGRAM, SERVER, SERVER6, UUID, Container, has_ipv6, sh, until

HOST = Container()
MARKER = Path("/run/trial/frozen")
OPTIONS = f"--scope container --run /run/trial --port {PEER_PORT}"
shutil.copy("/bin/bash", "qemu-system-test")


def state(process):
    return Path(f"/proc/{process.pid}/stat").read_text().split()[2]


def write(path, text):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text + "\n")


class Case(unittest.TestCase):
    def setUp(self):
        self.addCleanup(HOST.qf_freeze, "resume")

    def vm(self, files="", program="./qemu-system-test"):
        return self.started(f"exec {program} -c 'echo; read' -uuid {UUID} {files} 2>/dev/null")

    def started(self, command):
        """Returns once the command has printed a line."""
        process = HOST.start(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        process.stdout.readline()
        return process


class Filter(Case):
    def passes(self, to, source, port, size=10, kind="SOCK_DGRAM"):
        send = f"s.sendto(bytes({size}), to)" if kind == "SOCK_DGRAM" else "assert s.connect_ex(to) == 111  # refused"
        script = (f"from socket import *; to = '{to}', {port}; s = socket(AF_INET{'6' * (':' in to)}, {kind});"
                  f"s.settimeout(0.3); s.bind(('', {source})); {send}")
        return HOST.run(f"{sys.executable} -Sc {shlex.quote(script)}")[0] == 0

    def test_passes_only_peers_loopback_and_routing(self):
        self.assertEqual(HOST.qf_freeze("freeze"), "ok")
        if not has_ipv6():
            print("fallback: the freeze filter is tested with IPv4 alone (this kernel has no IPv6)")
        for server in (SERVER, SERVER6) if has_ipv6() else (SERVER,):
            HOST.check(f"ip neigh flush all; busybox ping -c 1 {server}")
            self.assertTrue(self.passes(server, PEER_PORT, PEER_PORT, size=9000))
            self.assertTrue(self.passes(server, 0, 3784))
            self.assertTrue(self.passes(server, 0, 179, kind="SOCK_STREAM"))
            self.assertFalse(self.passes(server, PEER_PORT, 2049))
            self.assertFalse(self.passes(server, 0, PEER_PORT))
            self.assertFalse(self.passes(server, PEER_PORT, PEER_PORT, kind="SOCK_STREAM"))
        self.assertTrue(self.passes(CLIENT, 0, 2049, kind="SOCK_STREAM"))

    def test_one_resume_undoes_two_freezes(self):
        self.assertEqual([HOST.qf_freeze(verb) for verb in ("freeze", "freeze", "resume")], ["ok"] * 3)
        self.assertTrue(self.passes(SERVER, 0, 2049))
        self.assertIn("cannot read /run/trial/frozen", HOST.qf_freeze("resume"))

    def test_check_changes_nothing(self):
        vm = self.vm()
        self.assertEqual(HOST.qf_freeze("check"), "ok")
        self.assertTrue(self.passes(SERVER, 0, 2049))
        self.assertNotEqual(state(vm), "T")
        self.assertFalse(MARKER.exists())

    def test_changes_nothing_where_the_check_fails(self):
        vm = self.vm("3<>/dev/full")
        self.assertIn(f"VM {UUID} uses the device /dev/full", HOST.qf_freeze("freeze"))
        self.assertTrue(self.passes(SERVER, 0, 2049))
        self.assertNotEqual(state(vm), "T")
        self.assertFalse(MARKER.exists())

    def test_stays_closed_after_a_failure(self):
        self.assertEqual(HOST.qf_freeze("freeze"), "ok")
        self.vm("3<>/dev/full")
        self.assertIn(f"VM {UUID} uses the device /dev/full", HOST.qf_freeze("freeze"))
        self.assertFalse(self.passes(SERVER, 0, 2049))
        self.assertTrue(MARKER.exists())

    def test_names_what_the_host_lacks(self):
        self.assertIn("is a container's", HOST.qf_freeze("check", "--scope machine"))
        hidden = f"unshare -m sh -ec 'mount -t tmpfs none /sys/fs/cgroup; {PROGRAM} check {OPTIONS}'"
        self.assertIn("cgroup2 is mounted neither", HOST.run(hidden)[1])
        for lost, text in (("-all", "BPF"), ("-sys_admin", "CAP_SYS_ADMIN")):
            self.assertIn(text, HOST.run(f"setpriv --bounding-set {lost} --inh-caps -all {PROGRAM} check {OPTIONS}")[1])

    def test_refuses_ipsec(self):
        if HOST.run("ip xfrm policy add dst 203.0.113.0/24 dir out")[0] != 0:
            self.skipTest("this kernel has no IPsec")
        self.addCleanup(HOST.check, "ip xfrm policy flush")
        self.assertEqual(HOST.qf_freeze("check"), "ok")
        HOST.check("ip xfrm policy add dst 198.51.100.0/24 dir out tmpl proto esp mode transport")
        self.assertIn("through IPsec", HOST.qf_freeze("check"))

    def test_rejects_bad_arguments(self):
        for more in ("--port 0", "--port 65536", "--run here", "--scope all", "--ignore v1", "--port", "--what 1"):
            self.assertEqual(HOST.run(f"{PROGRAM} check {OPTIONS} {more}")[0], 64, more)
        self.assertEqual(HOST.run(f"{PROGRAM} check --run /run/trial --port 1")[0], 64)


class Taps(Case):
    OPENS_TAP = ("import fcntl, os, struct, sys; name, program = sys.argv[1:]; TUNSETIFF = 0x400454ca;"
                 "fcntl.ioctl(os.open('/dev/net/tun', os.O_RDWR), TUNSETIFF, struct.pack('16sH22x', name.encode(), 2));"
                 "open('/proc/self/comm', 'w').write(program); print(flush=True); input()")

    def tap(self, name):
        if HOST.run(f"ip tuntap add {name} mode tap")[0] != 0:
            self.skipTest("this kernel has no taps")
        self.addCleanup(HOST.check, f"ip link del {name}")
        HOST.check(f"ip link set {name} up")

    def open(self, name, program):
        self.tap(name)
        self.started(f"exec {sys.executable} -Sc {shlex.quote(self.OPENS_TAP)} {name} {program}")

    def test_refuses_a_vpn_below_a_bridge(self):
        self.open("vpn0", "openvpn")
        self.addCleanup(HOST.check, "ip link del br7")
        HOST.check("ip link add br7 up type bridge; ip link set vpn0 master br7; ip addr add 198.51.100.1/24 dev br7")
        self.assertIn("interface vpn0 leads to a program", HOST.qf_freeze("check"))
        HOST.check("ip link set vpn0 down")
        self.assertEqual(HOST.qf_freeze("check"), "ok")

    def test_accepts_the_taps_of_vms_and_unused_ones(self):
        self.tap("spare0")
        for name, program in {"vnet7": "other", "one-2-0": "libvirtd", "one-3-0": "virtqemud", "tap10": "kvm"}.items():
            self.open(name, program)
        self.assertEqual(HOST.qf_freeze("check"), "ok")
        self.open("tap1", "openvpn")
        self.assertIn("interface tap1 leads to a program", HOST.qf_freeze("check"))

    @unittest.skipUnless(shutil.which("qemu-system-x86_64"), "needs qemu")
    def test_accepts_the_tap_of_a_real_qemu(self):
        self.tap("vnic1.0")
        self.started("exec qemu-system-x86_64 -machine none -display none -qmp stdio"
                     " -netdev tap,id=cable,ifname=vnic1.0,script=no,downscript=no 2>/dev/null")
        until("qemu has opened its tap", lambda: "LOWER_UP" in HOST.check("ip link show vnic1.0"))
        self.assertEqual(HOST.qf_freeze("check"), "ok")


class Processes(Case):
    def test_continues_only_those_that_it_stopped(self):
        running, debugged, ended = self.vm(), self.vm(), self.vm()
        debugged.send_signal(signal.SIGSTOP)
        until("it stops", lambda: state(debugged) == "T")
        self.assertEqual(HOST.qf_freeze("freeze"), "ok")
        until("it stops", lambda: state(running) == "T")
        ended.kill()
        ended.wait()
        MARKER.write_text(MARKER.read_text() + f"{debugged.pid} 1\n")  # an earlier process with that number
        self.assertEqual(HOST.qf_freeze("resume"), "ok")
        self.assertNotEqual(state(running), "T")
        self.assertEqual(state(debugged), "T")

    def test_stops_a_start_in_flight(self):
        fork = self.vm(program=shutil.copy("/bin/bash", "./libvirtd"))
        self.assertEqual(HOST.qf_freeze("freeze"), "ok")
        until("it stops", lambda: state(fork) == "T")

    def test_fails_beside_an_unknown_hypervisor(self):
        other = self.vm(program="bash")
        self.assertIn("is no known qemu", HOST.qf_freeze("freeze"))
        self.assertNotEqual(state(other), "T")

    def test_refuses_another_network_namespace(self):
        self.vm(program="unshare -n ./qemu-system-test")
        self.assertIn(f"VM {UUID} runs in another network namespace", HOST.qf_freeze("check"))

    def test_names_a_vm_that_it_may_not_inspect(self):
        self.vm(program="setpriv --reuid 65534 ./qemu-system-test")
        confined = "setpriv --bounding-set -dac_override,-dac_read_search --inh-caps -all"
        self.assertIn(f"VM {UUID} cannot be inspected", HOST.run(f"{confined} {PROGRAM} check {OPTIONS}")[1])


class Storage(Case):
    def setUp(self):
        super().setUp()
        pid = self.vm("3<>/run/disk").pid
        self.mount = re.search(r"mnt_id:\s+(\d+)", Path(f"/proc/{pid}/fdinfo/3").read_text())[1]
        sh(f": >mounts; mount --bind mounts /proc/{pid}/mountinfo; mount -t tmpfs x /sys/dev/block;"
           " mount -t tmpfs x /sys/class")
        self.addCleanup(sh, "umount /sys/dev/block /sys/class; rm -rf /run/devices /run/libvirt")

    def on(self, file_system, more=""):
        write("mounts", f"{self.mount} 1 999:1 / /vms rw shared:1 - {file_system}")
        return HOST.qf_freeze("check", more)

    def on_device(self, path, *parts):
        sh(f"mkdir -p /run/devices/{path}/slaves; ln -sfn /run/devices/{path} /sys/dev/block/999:1")
        for part in parts:
            sh(f"mkdir -p /run/devices/{part}; ln -s /run/devices/{part} /run/devices/{path}/slaves/")
        return self.on("xfs /dev/disk rw")

    def test_file_systems(self):
        for held in ("nfs4 a:/b rw,proto=tcp", "ceph a:/ rw", "fuse.glusterfs a:/b rw", "hugetlbfs none rw"):
            self.assertEqual(self.on(held), "ok")
        self.assertIn("/run/disk on file system nfs4 over RDMA", self.on("nfs4 a:/b rw,proto=rdma"))
        for other in ("fuse.sshfs", "gfs2", "lustre"):
            self.assertIn(f"file system {other},", self.on(f"{other} a rw"))
        self.assertEqual(self.on("gfs2 a rw", f"--ignore {UUID}"), "ok")

    def test_block_devices(self):
        for number, driver in enumerate(("ahci", "iscsi_tcp", "qedi", "mpt3sas")):
            write(f"/sys/class/scsi_host/host{number}/proc_name", driver)
        write("/run/devices/host0/sda/sda1/partition", "1")
        for file, transport in (("0n1/device", "pcie"), ("1n1/device/nvme1", "tcp"), ("1n1/device/nvme2", "rdma")):
            write(f"/run/devices/nvme{file}/transport", transport)
        self.assertEqual(self.on_device("dm-0", "host0/sda/sda1", "host1/session1/sdb", "nvme0n1", "rbd0"), "ok")
        self.assertIn("Fibre Channel disk sdc", self.on_device("dm-1", "dm-0", "host4/rport-4:0-1/sdc", "host0/sdz"))
        self.assertIn("DRBD device drbd0", self.on_device("drbd0", "host0/sda"))
        self.assertIn("offloaded iSCSI with driver qedi", self.on_device("host2/session2/sdd"))
        self.assertIn("shared SAS or SCSI disk with driver mpt3sas", self.on_device("host3/sde"))
        self.assertIn("NVMe over rdma", self.on_device("nvme1n1"))
        self.assertIn("device dm-2", self.on_device("dm-2"))

    def test_a_raw_device_counts_only_if_it_is_writable(self):
        loop = sh("truncate -s 1M image; losetup --find --show image")
        self.addCleanup(sh, f"losetup -d {loop}")
        self.vm(f"3<{loop}")
        self.assertEqual(HOST.qf_freeze("check"), "ok")
        self.vm(f"3<>{loop}")
        self.assertIn(f"{loop} on device 7:{os.minor(os.stat(loop).st_rdev)}", HOST.qf_freeze("check"))

    def test_network_root(self):
        write("root", "1 0 0:99 / / rw - nfs4 a:/b rw")
        said = HOST.run(f"mount --bind root /proc/$$/mountinfo; exec {PROGRAM} check {OPTIONS}")[1]
        self.assertIn("the root file system is on the network", said)

    def test_disks_of_other_programs(self):
        write("/run/libvirt/qemu/v1.xml", f"  <uuid>{UUID}</uuid>\n  <disk type='vhostuser' device='disk'>")
        self.assertIn(f"VM {UUID} uses a vhost-user disk", HOST.qf_freeze("check"))
        self.assertEqual(HOST.qf_freeze("check", f"--ignore {UUID}"), "ok")


if __name__ == "__main__":
    unittest.main()
