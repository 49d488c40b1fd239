"""An NFS server and its clients inside the kernel that boot.sh starts. Each client has a network namespace, and
therefore its own caches, lease and locks."""
import mmap
import os
import struct
import subprocess

BLOCK = 4096
EXPORT = "/run/export"
# The kernel's two disks are this with "a" and with "b".
DISKS = os.environ["DISKS"]
LANE = os.environ["QF_NATIVE"] + "/qf-lane"


def sh(script: str) -> str:
    return subprocess.run(["sh", "-ec", script], check=True, stdout=subprocess.PIPE, text=True).stdout


def make(name: str, fill: bytes = b"\0") -> None:
    """Makes a file of four blocks on the server."""
    with open(f"{EXPORT}/{name}", "wb") as file:
        file.write(fill * 4 * BLOCK)


def stored(name: str) -> bytes:
    """The first byte of a file on the server."""
    with open(f"{EXPORT}/{name}", "rb") as file:
        return file.read(1)


def write(fd: int, fill: bytes) -> None:
    with mmap.mmap(-1, BLOCK) as aligned:
        aligned.write(fill * BLOCK)
        os.pwrite(fd, aligned, 0)


class Server:
    """Squashes root for client 9 only."""

    def __init__(self, lease: int = 90, grace: int = 90) -> None:
        self.nfsd = f"rpc.nfsd --lease-time {lease} --grace-time {grace} 4"
        sh(f"""
            [ -d /sys/module/nfsd ] || modprobe -d $KERNEL -a nfsd nfsv3 nfsv4 veth
            ip link set lo up
            mkdir {EXPORT} /run/rpcbind /run/pipefs
            mount -t ext4 -o nobarrier {DISKS}a {EXPORT}
            mount -t tmpfs tmpfs /var/lib/nfs
            mount -t nfsd nfsd /proc/fs/nfsd
            mount -t rpc_pipefs none /run/pipefs
            : >/var/lib/nfs/etab
            exportfs -i -o rw,no_subtree_check,fsid=0,no_root_squash 10.0.0.0/21:{EXPORT}
            exportfs -i -o rw,no_subtree_check,fsid=0 10.0.9.0/24:{EXPORT}
            rpcbind
            rpc.mountd 2>/dev/null
            nfsdcld -p /run/pipefs
            # nfsd waits only a second for that daemon. Without its list of clients, a restart has no grace period.
            until ls -l /proc/$(pidof nfsdcld)/fd | grep -q inotify; do sleep 0.05; done
            {self.nfsd}
            echo Y >/proc/fs/lockd/nlm_end_grace""")

    def stop(self) -> None:
        sh("rpc.nfsd 0")

    def start(self) -> None:
        sh(self.nfsd)

    def is_in_grace(self) -> bool:
        with open("/proc/fs/nfsd/v4_end_grace") as ended:
            return ended.read().startswith("N")


class Client:
    def __init__(self, number: int, options: str = "vers=4") -> None:
        self.name = f"c{number}"
        self.mount = f"/run/{self.name}"
        self.net = f"10.0.{number}"
        sh(f"""
            mkdir {self.mount}
            ip netns add {self.name}
            printf '%s\\n' 'link add {self.name} up type veth peer eth0 netns {self.name}' \\
                'address add {self.net}.1/24 dev {self.name}' | ip -batch -
            nsenter --net=/run/netns/{self.name} unshare --uts sh -ec '
                echo {self.name} >/proc/sys/kernel/hostname
                printf "%s\\n" "link set lo up" "link set eth0 up" "address add {self.net}.2/24 dev eth0" | ip -batch -
                mount.nfs {self.net}.1:{EXPORT if "vers=3" in options else "/"} {self.mount} -n -o {options}'""")

    def open(self, name: str) -> int:
        """As qemu does with cache='none'."""
        return os.open(f"{self.mount}/{name}", os.O_RDWR | os.O_DIRECT)

    def cut(self) -> None:
        """Drops its packets silently. To the server, this is a power loss."""
        sh(f"ip address del {self.net}.1/24 dev {self.name}")

    def mend(self) -> None:
        sh(f"ip address add {self.net}.1/24 dev {self.name}")

    def lane(self, name: str) -> "Lane":
        return Lane(f"{self.mount}/{name}", "--mount", self.mount)


class Lane:
    """A qf-lane to which no open seems slow, however loaded the machine is."""

    def __init__(self, path: str, *options: str) -> None:
        self.process = subprocess.Popen(
            [LANE, "--storage", "s1", "--path", path, "--keep-open", "999999",
             "--lock", "/run/lock" + path.replace("/", "-"), *options],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def write(self, fill: bytes) -> str:
        """Fills the first block. Returns the error's text, if any."""
        return self.step(1, fill * BLOCK)

    def read(self) -> str:
        """The first byte, or the error's text."""
        return self.step(2, b"")

    def step(self, kind: int, data: bytes) -> str:
        requests, answers = self.process.stdin, self.process.stdout
        assert requests and answers
        requests.write(struct.pack("<4sQIBQI", b"QFLQ", 1, 1, kind, 0, BLOCK) + data)
        requests.flush()
        blocks = answers.read(struct.unpack("<36xI", answers.read(40))[0] * (4 + BLOCK))
        text = answers.read(struct.unpack("<H", answers.read(2))[0])
        return (text or blocks[4:5]).decode()

    def close(self) -> None:
        self.process.communicate()


def look(path: str) -> str:
    """The disk watch's check of a VM's disk."""
    return subprocess.run([LANE, "--look-all"], input=path + "\0", stdout=subprocess.PIPE, text=True).stdout[2:-1]
