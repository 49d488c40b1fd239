#!/usr/bin/env python3
"""Records the statistics of real migrations, one row a second. All cases run at once, for about three minutes.

    record.py DIRECTORY NAME=QEMU_COMMAND...

The guest's processor is halted. This script changes its memory through qemu's qtest socket, in turn and by a timer, as
a device would. In the case "cpu" it slows down with the throttle, as a program would. The stream goes to /dev/null.
"""
import json
import shlex
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

MIB = 1 << 20
PAGE = 4096
BASE = 16 * MIB
USED_MIB = 100
# qemu 10 rounds the limit up to 2.5 MiB/s.
LINK_MIB_PER_SECOND = 2.45
LIMIT_SECONDS = 280
# The memory that changes, its MiB/s, whether the throttle slows that, and qemu's max-cpu-throttle.
CASES = {"io": (100, 1.95, False, 99), "io-held": (100, 1.95, False, 80), "cpu": (16, 4, True, 99)}


class Qemu:
    def __init__(self, command: str, work: Path) -> None:
        (work / "bios").write_bytes(b"\xf4" * 65536)
        self.process = subprocess.Popen(shlex.split(command) + [
            "-M", "pc", "-accel", "tcg", "-m", "128", "-nodefaults", "-display", "none", "-bios", f"{work}/bios",
            "-L", str(work), "-global", "apic-common.vapic=off", "-qtest-log", "none",
            "-qmp", f"unix:{work}/qmp,server=on,wait=off", "-qtest", f"unix:{work}/qtest,server=on,wait=off"])
        self.files = {}
        for name in "qmp", "qtest":
            channel = socket.socket(socket.AF_UNIX)
            channel.settimeout(30)
            for _ in range(300):
                if channel.connect_ex(str(work / name)) == 0:
                    break
                time.sleep(0.1)
            self.files[name] = channel.makefile("rw")

    def ask(self, command: str, arguments=None):
        print(json.dumps({"execute": command, "arguments": arguments or {}}), file=self.files["qmp"], flush=True)
        answer = {}
        while "return" not in answer:
            answer = json.loads(self.files["qmp"].readline())
            if "error" in answer:
                raise RuntimeError(answer)
        return answer["return"]

    def write(self, offset: int, size: int) -> None:
        print(f"memset {BASE + offset} {size} 1", file=self.files["qtest"], flush=True)
        self.files["qtest"].readline()


def migrate(qemu: Qemu, case: str) -> list[str]:
    hot_mib, rate, is_slowed, ceiling = CASES[case]
    qemu.ask("qmp_capabilities")
    qemu.write(0, USED_MIB * MIB)
    qemu.ask("migrate-set-capabilities", {"capabilities": [{"capability": "auto-converge", "state": True}]})
    qemu.ask("migrate-set-parameters", {"max-bandwidth": int(LINK_MIB_PER_SECOND * MIB)})
    qemu.ask("migrate", {"uri": "exec:cat >/dev/null"})
    rows = ["# qemu {major}.{minor}.{micro}".format(**qemu.ask("query-version")["qemu"]),
            "# ms,total,remaining,sent,dirty bytes/s,iteration,throttle"]
    begun, offset, throttle = time.monotonic(), 0, 0
    for tick in range(1, LIMIT_SECONDS * 5):
        time.sleep(max(0, begun + tick / 5 - time.monotonic()))
        size = round(rate * MIB / 5 * (1 - is_slowed * throttle / 100) / PAGE) * PAGE
        first = min(size, hot_mib * MIB - offset)
        qemu.write(offset, first)
        qemu.write(0, size - first)
        offset = (offset + size) % (hot_mib * MIB)
        if tick % 5 == 0:
            job = qemu.ask("query-migrate")
            if job["status"] != "active":
                return rows + ["# " + job["status"]]
            ram, throttle = job["ram"], job.get("cpu-throttle-percentage", 0)
            if throttle == ceiling:
                qemu.ask("migrate-set-parameters", {"max-cpu-throttle": ceiling})
            rows.append(",".join(map(str, [job["total-time"], ram["total"], ram["remaining"], ram["transferred"],
                                           ram["dirty-pages-rate"] * PAGE, ram["dirty-sync-count"], throttle])))
    return rows + ["# unfinished"]


def record(named: str, case: str) -> None:
    name, command = named.split("=", 1)
    with tempfile.TemporaryDirectory() as work:
        qemu = Qemu(command, Path(work))
        try:
            Path(sys.argv[1], f"{name}-{case}.csv").write_text("\n".join(migrate(qemu, case)) + "\n")
        finally:
            qemu.process.kill()
            qemu.process.wait()


with ThreadPoolExecutor(16) as pool:
    for run in [pool.submit(record, named, case) for named in sys.argv[2:] for case in CASES]:
        run.result()
