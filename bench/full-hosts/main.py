"""Measures three hosts that are full of VMs, and prints the table of targets. bench/README.md has the method."""
import argparse
import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import costs
import pacemaker
import targets
from cell import HOSTS, Cell, Figures, read
from failovers import Failovers
from guests import Guests, names

HOME = Path(__file__).resolve().parents[2]
PARTS = ["idle", "cli", "hook", "failover", "leader", "foreign", "deleted", "virsh", "pacemaker"]
BESIDE_BASELINE = {"idle", "cli"}


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser("qf bench full-hosts", description=__doc__)
    parser.add_argument("--vms", type=int, default=90, help="on each host; default 90")
    parser.add_argument("--baseline", type=Path, metavar="DIR", help="a built checkout that runs idle and cli too")
    parser.add_argument("--parts", default=",".join(PARTS), help="none, or some of the default %(default)s")
    parser.add_argument("--results", type=Path, metavar="DIR", default=HOME / "target/bench-runs/full-hosts",
                        help="gets results.jsonl and the logs; earlier results in it count for the table")
    parser.add_argument("--settle", type=float, default=20, help="seconds before the idle cell is measured; default 20")
    parser.add_argument("--seconds", type=float, default=60, help="for how long it is measured; default 60")
    parser.add_argument("--foreign", type=int, default=1000, help="images of no VM; default 1000")
    parser.add_argument("--deleted", type=int, default=20000, help="deleted VMs in the catalog; default 20000")
    parser.add_argument("--jfr", action="store_true", help="saves profiles of an agent and a coordinator with the logs")
    options = parser.parse_args()
    options.parts = set(options.parts.split(",")) - {"none"}
    if not options.parts <= set(PARTS):
        parser.error(f"--parts takes none, or some of {','.join(PARTS)}")
    if not 1 <= options.vms <= 300 or options.seconds <= 0:
        parser.error("--vms must be from 1 to 300, and --seconds positive")
    if options.baseline and not (options.baseline / "it-tests/target/it-tests.jar").exists():
        parser.error(f"--baseline {options.baseline} is no built checkout")
    needed_mib = 2500 + 3 * 35 * options.vms
    if int(re.findall(r"MemAvailable:\s+(\d+)", read("/proc/meminfo"))[0]) < needed_mib << 10 or os.geteuid():
        parser.error(f"the lab needs root and {needed_mib} MiB of free memory")
    return options


class Side:
    """One checkout's lab, and its parts."""

    def __init__(self, name: str, home: Path, options: argparse.Namespace) -> None:
        self.name = name
        self.options = options
        self.cell = Cell(home.resolve(), options.results / name)
        self.has_failed = False

    def part(self, name: str, work: Callable[[], Figures | None]) -> bool:
        """Notes the result, or else the error. Later parts may still work."""
        began = time.monotonic()
        try:
            figures = work() or {}
        except (OSError, RuntimeError, ValueError, LookupError, subprocess.SubprocessError) as problem:
            figures = {"error": repr(problem)}
            self.has_failed = True
        line = json.dumps({"side": self.name, "part": name, "vms": self.options.vms,
                           "tookSeconds": round(time.monotonic() - began), "load": round(os.getloadavg()[0], 1),
                           **figures})
        print(line, flush=True)
        with open(self.options.results / "results.jsonl", "a") as file:
            print(line, file=file)
        return "error" not in figures

    def measure(self, parts: set[str]) -> None:
        if self.cell.lab.exists():
            sys.exit(f"a lab is up already; ./qf lab down {self.cell.lab.name} removes it")
        try:
            if self.part("up", self.cell.up):
                self.play(parts, Guests(self.cell))
        finally:
            self.cell.down()

    def play(self, parts: set[str], guests: Guests) -> None:
        options, cell = self.options, self.cell

        def fill(count: int, hosts: list[str] = HOSTS) -> bool:
            return self.part("fill", lambda: guests.fill({host: names(host, count) for host in hosts}))

        if "hook" in parts and fill(9 if options.vms > 9 else 1):
            self.part("hook-few", lambda: costs.hook(cell, guests, "h1-vm001"))
        hosts = ["h2"] if parts == {"pacemaker"} else HOSTS
        if not fill(options.vms, hosts):
            return
        failovers = Failovers(cell, guests, options.vms, options.jfr)

        def beside_pacemaker() -> Figures:
            failovers.stop_product()
            return pacemaker.idle(cell, names("h2", options.vms))

        works: dict[str, Callable[[], Figures]] = {
            "idle": lambda: costs.idle(cell, options.settle, options.seconds, options.jfr),
            "cli": lambda: costs.cli(cell, "h1-vm001"),
            "hook": lambda: costs.hook(cell, guests, "h1-vm001"),
            "failover": failovers.plain,
            "leader": failovers.losing_the_leader,
            "foreign": lambda: failovers.beside_foreign_images(options.foreign),
            "deleted": lambda: failovers.with_deleted_vms(options.deleted),
            "virsh": failovers.virsh,
            "pacemaker": beside_pacemaker}
        for name in filter(parts.__contains__, PARTS):
            self.part(name, works[name])


def main() -> int:
    options = parse()
    options.results.mkdir(parents=True, exist_ok=True)
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)
    sides = [(Side("checkout", HOME, options), options.parts)] if options.parts else []
    if options.baseline:
        sides.append((Side("baseline", options.baseline, options), options.parts & BESIDE_BASELINE
                      or BESIDE_BASELINE))
    try:
        for side, parts in sides:
            side.measure(parts)
    except KeyboardInterrupt:
        return 130
    finally:
        lines = read(options.results / "results.jsonl").splitlines()
        print(targets.table([json.loads(line) for line in lines], options.vms))
    return int(any(side.has_failed for side, _ in sides))


if __name__ == "__main__":
    sys.exit(main())
