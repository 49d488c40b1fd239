"""A lab of three hosts and three coordinators of one checkout, whose JVMs run as their systemd units say."""
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, TypeVar

HOSTS = ["h1", "h2", "h3"]
COORDINATORS = ["coord1", "coord2", "coord3"]
NAME = "fullhosts"
# The agent's unit puts it before libvirt and the VMs. A lab starts them all with that priority, and the kernel may give
# each session an equal share besides.
AGENT_FIRST = "[ ! -e /proc/self/autogroup ] || echo -10 >/proc/self/autogroup"
VMS_LAST = "renice 0 -p $(ls /proc/$(cat /run/libvirtd.pid)/task) >/dev/null"
Figures = dict[str, Any]
T = TypeVar("T")
R = TypeVar("R")


def read(path: str | Path) -> str:
    """Empty for a file that is gone, as those of a process may be at any time."""
    try:
        return Path(path).read_text(errors="replace")
    except OSError:
        return ""


def run(*words: object, stdin: str = "", limit: float = 300) -> str:
    done = subprocess.run([str(word) for word in words], input=stdin, text=True, capture_output=True, timeout=limit)
    if done.returncode:
        raise RuntimeError(f"{str(words[-1])[:200]} ended with {done.returncode}: {done.stderr[-900:]}")
    return done.stdout


def each(work: Callable[[T], R], items: Iterable[T]) -> list[R]:
    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(work, items))


def until(what: str, condition: Callable[[], object], limit: float, pause: float = 0.3) -> None:
    end, trouble = time.monotonic() + limit, ""
    while time.monotonic() < end:
        try:
            if condition():
                return
        except (OSError, RuntimeError) as problem:
            trouble = f": {problem}"
        time.sleep(pause)
    raise RuntimeError(f"waited {limit} s in vain until {what}{trouble}")


class Cell:
    def __init__(self, home: Path, logs: Path) -> None:
        self.home = home
        self.logs = logs
        self.lab = Path(os.environ.get("QF_LAB_DIR", "/var/tmp/qf-lab")) / NAME
        self.scripts = home / "it-tests/src/main/lab"
        self.native = home / "host-agent/target/native"

    def box(self, verb: str, *words: object) -> str:
        return run("bash", self.scripts / "box.sh", verb, self.lab, *words)

    def cgroup(self, group: str) -> Path:
        return Path(re.findall("CGROUP=(.*)", read(self.lab / "lab.env"))[0].strip("'")) / group

    def init(self, group: str) -> int:
        return int((self.lab / (f"boxes/{group}/ctl/pid" if group in HOSTS else f"{group}.pid")).read_text())

    def root(self, host: str) -> Path:
        return Path(f"/proc/{self.init(host)}/root")

    def processes(self, group: str) -> dict[int, str]:
        pids = read(self.cgroup(group) / "cgroup.procs").split()
        return {int(pid): read(f"/proc/{pid}/comm").strip() for pid in pids}

    def jvms(self, group: str) -> list[int]:
        """The one with most threads first: a child of the JVM has its name until it runs its own program."""
        jvms = [pid for pid, name in self.processes(group).items() if name == "java"]
        return sorted(jvms, key=lambda pid: -len(list(Path(f"/proc/{pid}/task").glob("*"))))

    def inside(self, host: str, script: str, stdin: str = "") -> str:
        return run("sh", "-c", 'echo 0 >"$0" && exec "$@"', self.cgroup(host) / "cgroup.procs",
                   "nsenter", "-t", self.init(host), "-n", "-p", "-m", "-u", "-i", "env", "-i",
                   "PATH=/usr/sbin:/usr/bin", "LIBVIRT_DEFAULT_URI=qemu:///system", "bash", "--norc", "-ec", script,
                   stdin=stdin)

    def get(self, path: str, coordinator: str = "coord1") -> Any:
        port = read(self.lab / coordinator / "relay.port").strip()
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        token = self.lab / "read.token"
        if token.exists():  # The lab of release 0.6 has none.
            opener.addheaders = [("Authorization", f"Bearer {read(token).strip()}")]
        with opener.open(f"http://127.0.0.1:{port}{path}", timeout=10) as answer:
            return json.load(answer)

    def status(self, coordinator: str = "coord1") -> Any:
        return self.get("/v1/status", coordinator)["cells"][0]

    def await_hosts(self) -> None:
        until("all hosts are up", lambda: all([host["state"] for host in self.status(one)["hosts"]] == ["up"] * 3
                                              for one in COORDINATORS), 180, 1)

    def class_path(self, module: str) -> str:
        return f"{self.home}/{module}/target/{module}.jar:{self.home}/{module}/target/lib/*"

    def unit(self, service: str) -> list[str]:
        """The unit's command up to its class path, without the paths of the package."""
        text = read(self.home / f"conf/systemd/quorumfence-{service}.service").replace("\\\n", " ")
        words = re.findall(r"(?m)^ExecStart=\S+(.*?) -cp ", text)[0].split()
        return ["env", *re.findall(r"(?m)^Environment=(MALLOC_\S+)", text), str(shutil.which("java")),
                *(word for word in words if "=/" not in word)]

    def up(self) -> None:
        run("env", f"QF_NATIVE={self.native}", "java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            f"-Dqf.home={self.home}", "-cp", self.class_path("it-tests"), "io.quorumfence.lab.LabMain", "lab", "up",
            "--name", NAME, "--vms", 0, "--coordinators", 3, "--profile", "normal", "--recovery", "restart",
            "--hook", "enforce")
        archive, main = self.lab / "guest/agent.jsa", "io.quorumfence.agent.app.AgentMain"
        run(*self.unit("classes"), f"-XX:ArchiveClassesAtExit={archive}", "-cp", self.class_path("host-agent"), main,
            "rehearse", "--config", self.home / "conf/agent.yaml")
        agent = [*self.unit("agent"), "-XX:SharedArchiveFile=/qf-guest/agent.jsa",
                 "-cp", self.class_path("host-agent"), main, "--config", "/etc/quorumfence/agent.yaml"]
        for host in HOSTS:
            (self.lab / f"boxes/{host}/ctl/agent-command").write_text(
                f'#!/bin/sh\nexport QF_NATIVE={shlex.quote(str(self.native))}\n{AGENT_FIRST}\n'
                f'exec {shlex.join(agent)} "$@"\n')
            self.prepare(host)
        each(self.end_jvm, HOSTS + COORDINATORS)
        each(self.start_coordinator, COORDINATORS)
        self.await_hosts()

    def start_coordinator(self, one: str) -> None:
        (self.lab / one / "coordinator.pid").write_text(self.box(
            "spawn", one, self.lab / one / "coordinator.log", "nsenter", "-t", self.init(one), "-n",
            *self.unit("coordinator"), "-cp", self.class_path("coordinator"),
            "io.quorumfence.coordinator.app.CoordinatorMain", "--config", self.lab / one / "coordinator.yaml"))

    def prepare(self, host: str) -> None:
        self.inside(host, VMS_LAST)
        self.inside(host, "ip link add br0 up type bridge; ip link add up0 up master br0 type veth peer name up1;"
                          " ip link set up1 up")

    def end_jvm(self, group: str, how: int = signal.SIGTERM) -> None:
        for pid in self.jvms(group)[:1]:
            os.kill(pid, how)
            until(f"the JVM of {group} ends", lambda: pid not in self.processes(group), 30, 0.1)

    def keep_agents_down(self, down: bool) -> None:
        """The stand-ins keep the leases meanwhile."""
        for host in HOSTS:
            flag = self.lab / f"boxes/{host}/ctl/keep-down"
            flag.touch() if down else flag.unlink()
        if down:
            each(self.end_jvm, HOSTS)

    def is_on(self, host: str) -> bool:
        return (self.lab / f"boxes/{host}/ctl/pid").exists()

    def power_on(self, host: str) -> None:
        if not self.is_on(host):
            self.box("power-on", host)
            until("libvirt answers", (self.lab / f"boxes/{host}/ctl/libvirt-up").exists, 60)
            self.prepare(host)

    def start_profile(self, group: str) -> None:
        self.jcmd(group, "JFR.start", "name=bench", "settings=profile")

    def save_profile(self, group: str, label: str) -> None:
        name = f"{label}-{group}.jfr"
        self.jcmd(group, "JFR.stop", "name=bench",
                  f"filename={'/var/log/qf' if group in HOSTS else self.lab / group}/{name}")

    def jcmd(self, group: str, *words: str) -> None:
        pid = self.jvms(group)[0]
        tool = Path(os.readlink(f"/proc/{pid}/exe")).with_name("jcmd")
        if group in HOSTS:
            self.inside(group, f"{tool} $(cat /run/qf-lab/agent.pid) {shlex.join(words)}")
        else:
            run(tool, pid, *words)

    def down(self) -> None:
        if not (self.lab / "lab.env").exists():
            return
        try:
            for group in HOSTS + COORDINATORS:
                (self.logs / group).mkdir(parents=True, exist_ok=True)
                folder = self.lab / (f"boxes/{group}/log" if group in HOSTS else group)
                for file in [*folder.glob("*.log"), *folder.glob("*.jfr")]:
                    shutil.copy(file, self.logs / group)
        finally:
            until("the lab is down", lambda: self.box("down") is not None, 120)
