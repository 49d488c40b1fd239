"""What a cell costs while nothing happens, what its hook adds to a start, and how long its commands take."""
import re
import statistics
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from cell import COORDINATORS, HOSTS, Cell, Figures, read, run, until
from guests import Guests

PROGRAMS = {"qf-lane": "children", "qf-keeper": "children", "qf-stand-in": "children", "libvirtd": "libvirtd",
            "corosync": "pacemaker", "pacemaker": "pacemaker"}
HOOK_STARTS = 5
STATUS_RUNS = 11
START_RUNS = 5
SETTLE_SECONDS = 5


def ticks(process: str | Path) -> tuple[int, int]:
    """Its own, and those of its children that have ended. One a second is a percent of a core."""
    fields = read(f"{process}/stat").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12]), int(fields[13]) + int(fields[14])) if fields else (0, 0)


def spent(cell: Cell, group: str) -> Counter[str]:
    found: Counter[str] = Counter()
    for pid, name in cell.processes(group).items():
        for program, kind in PROGRAMS.items():
            if name.startswith(program):
                found[kind] += sum(ticks(f"/proc/{pid}"))
    for pid in cell.jvms(group)[:1]:
        own, children = ticks(f"/proc/{pid}")
        found.update({"agent" if group in HOSTS else "coordinator": own, "children": children})
        for thread in Path(f"/proc/{pid}/task").glob("*"):
            if "CompilerThre" in read(thread / "comm"):
                found[f"jit {thread.name}"] = ticks(thread)[0]
    return found


def meter(cell: Cell, groups: list[str]) -> Callable[[], Counter[str]]:
    """The result gives the ticks of these groups since now. The JVMs' compilers count apart; they come and go."""
    before = {group: spent(cell, group) for group in groups}

    def since() -> Counter[str]:
        total: Counter[str] = Counter()
        for group in groups:
            for kind, count in spent(cell, group).items():
                total[kind.split()[0]] += count - before[group][kind]
                if kind.startswith("jit"):
                    total["agent" if group in HOSTS else "coordinator"] -= count - before[group][kind]
        return total

    return since


def cpu_percent(cell: Cell, groups: list[str], seconds: float) -> dict[str, float]:
    began, since = time.monotonic(), meter(cell, groups)
    time.sleep(seconds)
    return {kind: count / (time.monotonic() - began) for kind, count in since().items()}


def resident_mib(cell: Cell, groups: list[str]) -> float:
    sizes = [int(re.findall(r"VmRSS:\s+(\d+)", read(f"/proc/{cell.jvms(group)[0]}/status"))[0]) for group in groups]
    return round(statistics.mean(sizes) / 1024, 1)


def traced(cell: Cell, filters: str, work: Callable[[], object]) -> str:
    """What libvirtd on h1 logs meanwhile."""
    admin = "virt-admin -c libvirtd:///system 'daemon-log-outputs {}; daemon-log-filters \"{}\"'"
    log = cell.lab / "boxes/h1/log/trace"
    log.unlink(missing_ok=True)
    cell.inside("h1", admin.format("1:file:/var/log/qf/trace", filters))
    try:
        work()
    finally:
        cell.inside("h1", admin.format("3:file:/var/log/qf/libvirtd.log", ""))
    return read(log)


def idle(cell: Cell, settle: float, seconds: float, profiles: bool) -> Figures:
    """The trace and the profiles cost something, so h1 and coord3 do not count for CPU and memory."""
    hosts, coordinators, profiled = HOSTS[1:], COORDINATORS[:2], ["h1", "coord3"] if profiles else []
    for group in profiled:
        cell.start_profile(group)
    time.sleep(settle)
    cpu: dict[str, float] = {}
    log = traced(cell, "1:daemon.remote", lambda: cpu.update(cpu_percent(cell, hosts + coordinators, seconds)))
    calls = Counter(re.findall(r"Dispatch(\w+)Helper", log))
    figures = {"cpuPercent": {kind: round(percent / len(hosts), 2) for kind, percent in cpu.items()},
               "agentMiB": resident_mib(cell, hosts), "coordinatorMiB": resident_mib(cell, coordinators),
               "callsPerSecond": round(calls.total() / seconds, 1), "calls": dict(calls.most_common(12)),
               "seconds": seconds, "verdict": cell.status()["verdict"]}
    for group in profiled:
        cell.save_profile(group, "idle")
    return figures


def hook(cell: Cell, guests: Guests, vm: str) -> Figures:
    """Sums libvirt's calls of the hook for each start of one VM on h1."""
    def starts() -> None:
        for _ in range(HOOK_STARTS):
            cell.inside("h1", f"virsh destroy {vm}; sleep 1.5; virsh start {vm}")

    try:
        log = traced(cell, "1:util.command", starts)
    finally:
        guests.fill({"h1": [vm]})
    begun: dict[str, tuple[str, float]] = {}
    took: dict[str, list[float]] = defaultdict(list)
    for hour, minute, second, thread, text in re.findall(r"(?m)^\S+ (\d+):(\d+):([\d.]+)\S* (\d+): (.*)", log):
        at = int(hour) * 3600 + int(minute) * 60 + float(second)
        if call := re.search(r"About to run.*hooks/qemu \S+ (prepare|start|started) ", text):
            begun[thread] = call[1], at
        elif "Result " in text and thread in begun:
            operation, since = begun.pop(thread)
            took[operation].append((at - since) % 86400)
    sums = [round(1000 * sum(calls)) for calls in zip(*took.values())]
    return {"medianMs": statistics.median(sums), "ms": sums}


def install_qf(cell: Cell) -> Path:
    """Lays the coordinator's package out below the lab, and does what its installation does. Returns its qf."""
    usr, scripts = cell.lab / "usr", cell.home / "packaging/bin"
    for folder in ("bin", "libexec/quorumfence", "share/quorumfence", "lib/quorumfence/qf-coordinator-java"):
        (usr / folder).mkdir(parents=True)
    for module in ("coordinator", "host-agent"):
        (usr / "share/quorumfence" / module).symlink_to(cell.home / module / "target")
    for script, place in (("qf", "bin/qf"), ("qf-java", "libexec/quorumfence/qf-coordinator-java"),
                          ("qf-classes", "libexec/quorumfence/qf-classes")):
        if (scripts / script).exists():  # Release 0.6 has no archive of classes.
            (usr / place).write_text(re.sub(r"/usr(?=/\w+/quorumfence)", str(usr), read(scripts / script)))
            (usr / place).chmod(0o755)
    if (scripts / "qf-classes").exists():
        run(usr / "libexec/quorumfence/qf-classes")
    return usr / "bin/qf"


@contextmanager
def over_https(cell: Cell, saved: Path) -> Iterator[None]:
    """Meanwhile coord1 has a certificate like those of qf cell init. Its authority is among the user's saved files."""
    new = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "1"]
    authority, certificate, key = (cell.lab / "coord1" / name for name in ("api-ca.key", "api.pem", "api.key"))
    run(*new, "-subj", "/CN=authority", "-keyout", authority, "-out", saved / "ca.pem")
    run(*new, "-subj", "/CN=coordinator", "-keyout", key, "-out", certificate, "-CA", saved / "ca.pem",
        "-CAkey", authority, "-addext", "basicConstraints=CA:FALSE", "-addext", "subjectAltName=IP:127.0.0.1")
    config = cell.lab / "coord1/coordinator.yaml"
    plain = read(config)

    def restart(text: str) -> None:
        cell.end_jvm("coord1")
        config.write_text(text)
        cell.start_coordinator("coord1")

    access = plain if "access:\n" in plain else plain + "access:\n"  # The lab of release 0.6 has none.
    try:
        restart(access.replace("access:\n", f"access:\n  tls: {{certificate: {certificate}, key: {key}}}\n"))
        yield
    finally:
        restart(plain)
        cell.await_hosts()


def cli(cell: Cell, vm: str) -> Figures:
    """The first run of each command does not count. virsh starts the same VM on h1, through the same hook."""
    home, token = cell.lab / "operator", cell.lab / "operate.token"
    saved = home / ".config/quorumfence"
    saved.mkdir(parents=True)
    qf = ["nsenter", "-t", cell.init("coord1"), "-n", "env", f"HOME={home}",
          *([f"QF_TOKEN_FILE={token}"] if token.exists() else []), install_qf(cell)]

    def took(scheme: str, *words: object) -> int:
        began = time.monotonic()
        run("env", f"QF_COORDINATOR={scheme}://127.0.0.1:8080",
            "sh", "-c", '"$@" || [ $? = 1 ]', "-", *qf, *words)  # 1: the cell is degraded
        return round(1000 * (time.monotonic() - began))

    def repeated(scheme: str, *words: str) -> list[int]:
        return [took(scheme, *words) for _ in range(STATUS_RUNS + 1)][1:]

    def stopped(start: Callable[[], int]) -> int:
        time.sleep(1.5)
        cell.inside("h1", f"virsh destroy {vm}")
        time.sleep(2.5)
        return start()

    def by_virsh() -> int:
        timed = f"began=$(date +%s%3N); virsh -q start {vm} >&2; echo $(($(date +%s%3N) - began))"
        return int(cell.inside("h1", timed))

    runs = {"status": repeated("http", "status")}
    with over_https(cell, saved):
        until("coord1 answers over HTTPS", lambda: took("https", "status"), 60, 1)
        time.sleep(SETTLE_SECONDS)
        runs |= {"statusHttps": repeated("https", "status"), "statusJson": repeated("https", "-o", "json", "status")}
        pairs = [(stopped(lambda: took("https", "vm", "start", vm, "h1")), stopped(by_virsh))
                 for _ in range(START_RUNS + 1)][1:]
    ours, virsh = zip(*pairs)
    return {**{f"{name}Ms": statistics.median(times) for name, times in runs.items()},
            "startMs": statistics.median(ours) - statistics.median(virsh), **runs, "start": ours, "virsh": virsh}
