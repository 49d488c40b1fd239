"""Cuts the power of h1, again and again, and follows its VMs to the other hosts."""
import os
import re
import signal
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event

from cell import COORDINATORS, HOSTS, Cell, Figures, each, read, until
from costs import cpu_percent, meter
from guests import Guests, Places, names, uuid_of

SURVIVORS = HOSTS[1:]
# The default throttle for each destination.
AT_ONCE = 10
# The most deleted VMs that an agent keeps.
TOMBSTONES = 1100
# If several coordinators ask for one VM, all but one are refused so.
RACES = {"permit-exists", "vm-seen-elsewhere", "host-alive"}


class Failovers:
    def __init__(self, cell: Cell, guests: Guests, count: int, profiles: bool) -> None:
        self.cell = cell
        self.guests = guests
        self.profiled = ["h2", "coord3"] if profiles else []
        self.rounds = 0
        self.vms = names("h1", count)
        self.moved: Places = {}
        self.living = list(COORDINATORS)

    def refill(self) -> None:
        """Replaces the VMs that have moved by new ones on h1, so that each round begins alike."""
        self.cell.power_on("h1")
        if self.rounds:
            self.guests.delete({"h1": self.vms, **self.moved})
            self.moved = {}
            self.vms = names(f"h1r{self.rounds}", len(self.vms))
        self.cell.await_hosts()
        self.guests.fill({"h1": self.vms})

    def plain(self) -> Figures:
        self.refill()
        return self.measure("failover")

    def losing_the_leader(self) -> Figures:
        """Kills the coordinator that has got the permits, once half of the VMs run."""
        self.refill()
        logs = {one: self.cell.lab / one / "coordinator.log" for one in COORDINATORS}
        before = {one: read(log).count("] ALLOW ") for one, log in logs.items()}

        def kill() -> None:
            leader = max(logs, key=lambda one: read(logs[one]).count("] ALLOW ") - before[one])
            self.living.remove(leader)
            self.cell.end_jvm(leader, signal.SIGKILL)

        try:
            return self.measure("leader", kill)
        finally:
            each(self.cell.start_coordinator, set(COORDINATORS) - set(self.living))
            self.living = list(COORDINATORS)

    def beside_foreign_images(self, count: int) -> Figures:
        self.refill()
        files = [self.guests.storage / f"foreign{number}.qcow2" for number in range(count)]
        try:
            for file in files:
                file.write_bytes(self.guests.image[:4096])
                os.truncate(file, len(self.guests.image))
            return {"images": count, **self.measure("foreign")}
        finally:
            for file in files:
                file.unlink(missing_ok=True)

    def with_deleted_vms(self, count: int) -> Figures:
        """Gives each host's catalog so many copies of a deleted VM's entry, as years of uptime would."""
        entry = self.deleted_entry("model")
        self.cell.keep_agents_down(True)
        for host in HOSTS:
            folder = self.catalog(host)
            for name in names("gone", count):
                (folder / f"vm-{uuid_of(name)}.json").write_text(
                    entry.replace(uuid_of("model"), uuid_of(name)).replace('"model"', f'"{name}"')
                    .replace("/model-", f"/{name}-"))
        self.cell.keep_agents_down(False)
        restarted = time.monotonic()
        self.refill()
        figures = {"deleted": count, "left": self.entries("h3"), **self.measure("deleted")}
        most = TOMBSTONES + len(HOSTS) * len(self.vms)
        until("the agents forget deleted VMs", lambda: max(map(self.entries, SURVIVORS)) <= most, 300, 2)
        return {**figures, "forgottenSeconds": round(time.monotonic() - restarted), "kept": self.entries("h3")}

    def catalog(self, host: str) -> Path:
        return next((self.cell.lab / f"boxes/{host}/disk/var-lib-quorumfence/vm-catalog").glob("lab-*"))

    def entries(self, host: str) -> int:
        return sum(name.startswith("vm-") for name in os.listdir(self.catalog(host)))

    def deleted_entry(self, name: str) -> str:
        """The last form of its file, which the agent may remove."""
        file = self.catalog("h2") / f"vm-{uuid_of(name)}.json"
        self.guests.fill({"h2": [name]})
        until("the catalog has a new VM", file.exists, 30)
        self.guests.virsh({"h2": [name]}, "destroy {}", 1)
        until("the catalog has a stop", lambda: "STOPPED" in read(file), 30)
        entry = read(file)
        self.guests.delete({"h2": [name]})
        for _ in range(30):
            entry = read(file) or entry
            time.sleep(0.1)
        return entry

    def await_calm(self) -> None:
        def is_calm() -> bool:
            status = self.cell.status()
            listed = {vm["name"] for vm in self.cell.get("/v1/recovery")["cells"][0]["vms"] if vm["state"] == "running"}
            cpu = cpu_percent(self.cell, HOSTS + COORDINATORS, 2)
            cpu.pop("jit", None)
            return status["verdict"] == "healthy" and listed >= set(self.vms) and sum(cpu.values()) < 90

        until("the cell is healthy and calm", is_calm, 150)

    def measure(self, label: str, midway: Callable[[], None] = lambda: None) -> Figures:
        self.await_calm()
        for group in self.profiled:
            self.cell.start_profile(group)
        logs = [self.cell.lab / f"boxes/{host}/log/agent.log" for host in SURVIVORS]
        logs += [self.cell.lab / one / "coordinator.log" for one in COORDINATORS]
        sizes, cpu = [len(read(log)) for log in logs], meter(self.cell, SURVIVORS + COORDINATORS)
        self.rounds += 1
        cut_ms, is_over = round(1000 * time.time()), Event()
        self.cell.box("power-off", "h1")
        with ThreadPoolExecutor(1) as pool:
            watch = pool.submit(self.watch, is_over)
            try:
                arrivals = self.arrivals({host: self.vms for host in SURVIVORS}, midway)
                used = cpu()
                until("status shows the VMs",
                      lambda: self.cell.status(self.living[0])["vmCounts"]["restarting"] == 0, 60)
                time.sleep(3)
            finally:
                is_over.set()
        for group in self.profiled:
            self.cell.save_profile(group, label)
        events = {kind: self.cell.get(f"/v1/events?limit=1000&kind={kind}&sinceMs={cut_ms}", self.living[0])["events"]
                  for kind in ("fenced", "vm-down", "start-failed", "vm-ended", "alert")}
        proof = min(event["atMs"] for event in events["fenced"]) / 1000
        text = "".join(read(log)[size:] for log, size in zip(logs, sizes))
        most_down, alerts = watch.result()
        alerts.update(code for event in events["alert"] for code in re.findall(r"\[([\w-]+)\]$", event["text"]))
        return {"seconds": round(max(arrivals) - proof, 1), "proofSeconds": round(proof - cut_ms / 1000, 1),
                "arrivals": [round(at - proof, 1) for at in arrivals],
                "destinations": {host: len(vms) for host, vms in self.moved.items()},
                "cpuSeconds": {kind: count / 100 for kind, count in used.items()},
                "crashes": max(text.count("has crashed"), sum("crashed" in one["text"] for one in events["vm-ended"])),
                "mostDown": most_down, "downReports": len(events["vm-down"]),
                "notStartedOnce": sum(self.starts(name) != 1 for name in self.vms),
                "failedStarts": len(events["start-failed"]), "alerts": sorted(alerts),
                "refusals": Counter(code for code in re.findall(r"\] REFUSE ([\w-]+)", text) if code not in RACES)}

    def starts(self, name: str) -> int:
        """By libvirt's logs on the survivors."""
        return sum(read(self.cell.root(host) / f"var/log/libvirt/qemu/{name}.log").count(": starting up ")
                   for host in SURVIVORS)

    def arrivals(self, places: Places, midway: Callable[[], None] = lambda: None) -> list[float]:
        """Waits until each VM runs on one of its hosts, and notes which. Returns the times."""
        times: list[float] = []
        self.moved = {host: [] for host in places}

        def look() -> bool:
            for host, vms in places.items():
                for name in set(vms).difference(*self.moved.values()):
                    if self.guests.runs(host, name):
                        self.moved[host].append(name)
                        times.append(time.time())
                        if len(times) == (len(self.vms) + 1) // 2:
                            midway()
            return len(times) == len(self.vms)

        until("all VMs run again", look, 90 + 2 * len(self.vms), 0.2)
        return times

    def watch(self, is_over: Event) -> tuple[int, set[str]]:
        """The most VMs that a status has shown as down, and all its alerts."""
        most_down, alerts, turn = 0, set(), 0
        while not is_over.wait(1):
            turn += 1
            try:
                status = self.cell.status(self.living[turn % len(self.living)])
                most_down = max(most_down, status["vmCounts"]["down"])
                alerts |= {alert["code"] for alert in status["alerts"]}
            except OSError:
                alerts.add("(no status)")
        return most_down, alerts

    def stop_product(self) -> None:
        self.cell.keep_agents_down(True)
        each(self.cell.end_jvm, COORDINATORS)
        for host in HOSTS:
            (self.cell.lab / f"boxes/{host}/disk/etc-libvirt/hooks/qemu").unlink(missing_ok=True)

    def virsh(self) -> Figures:
        """Starts the VMs of the last round again where they are, without agents, coordinators or hook."""
        self.stop_product()
        if self.cell.is_on("h1"):
            self.cell.box("power-off", "h1")
        places = {host: [name for name in self.vms if self.guests.runs(host, name)] for host in SURVIVORS}
        lost = [name for name in self.vms if not any(name in vms for vms in places.values())]
        for turn, host in enumerate(SURVIVORS):
            self.guests.fill({host: lost[turn::2]})
            places[host] += lost[turn::2]
        self.guests.virsh(places, "destroy {}", AT_ONCE)
        with ThreadPoolExecutor(1) as pool:
            began = time.time()
            starts = pool.submit(self.guests.virsh, places, "start {}", AT_ONCE)
            seconds = max(self.arrivals(places)) - began
        return {"seconds": round(seconds, 1), "atOnce": AT_ONCE, "errors": starts.result()[-300:]}
