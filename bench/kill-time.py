#!/usr/bin/env python3
"""Measures how long a qemu with 4 GiB of touched memory takes to end after SIGKILL. Prints one JSON line per trial."""
import ctypes
import json
import subprocess
import time

GIB = 4
TRIALS = 3
PR_SET_THP_DISABLE = 41
BACKENDS = {
    "small pages": "memory-backend-ram",
    "shared": "memory-backend-memfd,share=on",
    "transparent huge pages": "memory-backend-ram",
}


def trial(kind: str) -> float:
    # qemu inherits the setting.
    ctypes.CDLL(None).prctl(PR_SET_THP_DISABLE, int(kind == "small pages"), 0, 0, 0)
    command = ["qemu-system-x86_64", "-S", "-nodefaults", "-display", "none", "-qmp", "stdio", "-m", f"{GIB}G",
               "-object", f"{BACKENDS[kind]},id=ram,size={GIB}G,prealloc=on", "-machine", "memory-backend=ram"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as qemu:
        assert qemu.stdin is not None and qemu.stdout is not None
        print('{"execute": "qmp_capabilities"}', file=qemu.stdin, flush=True)
        if not any("return" in line for line in qemu.stdout):
            raise SystemExit("qemu ended before it had allocated its memory")
        start = time.monotonic()
        qemu.kill()
        qemu.wait()
        return (time.monotonic() - start) * 1000


for name in BACKENDS:
    for _ in range(TRIALS):
        print(json.dumps({"memory": name, "gib": GIB, "msPerGib": round(trial(name) / GIB, 1)}), flush=True)
