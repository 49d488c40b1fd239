#!/usr/bin/python3
"""Repeats a parallel TLS migration whose second connection is refused, and counts what becomes of the source's qemu.

Usage, as root: unshare --net bench/refused-channel.py [TRIALS [late]]

It needs qemu-system-x86_64, nft and openssl. Each trial has two fresh qemus with 32 MiB, and alternates between two
memory channels and one. The first connection is the main channel, so the second is the first channel for memory.
With "late", its first SYN is lost and the second is refused, and the trial ends with an attempt to cancel.
"""
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from typing import Any

QEMU = "qemu-system-x86_64"
PORT = 49152
WAIT_S = 1.0
SYN = f"tcp dport {PORT} tcp flags syn numgen inc mod 1000"
RULES = """
table ip bench
delete table ip bench
table ip bench {{
    chain input {{
        type filter hook input priority 0
        {} reject with tcp reset
    }}
}}
"""


class Qemu:
    """One guest, set up for a migration as libvirt does it."""

    def __init__(self, keys: str, endpoint: str, *more: str) -> None:
        self.monitor, theirs = socket.socketpair()
        self.monitor.settimeout(10)
        self.process = subprocess.Popen(
            [QEMU, "-nodefaults", "-display", "none", "-accel", "tcg,tb-size=8", "-m", "32",
             "-object", f"tls-creds-x509,id=tls,dir={keys},endpoint={endpoint}",
             "-chardev", f"socket,id=qmp,fd={theirs.fileno()}", "-mon", "qmp,mode=control", *more],
            pass_fds=[theirs.fileno()], stderr=subprocess.DEVNULL)
        theirs.close()
        self.lines = self.monitor.makefile()

    def call(self, command: str, arguments: dict[str, Any] | None = None) -> Any:
        self.monitor.sendall(json.dumps({"execute": command, "arguments": arguments or {}}).encode())
        for line in self.lines:
            answer = json.loads(line)
            if "error" in answer:
                raise RuntimeError(f"{command}: {answer['error']}")
            if "return" in answer:
                return answer["return"]
        raise ConnectionResetError

    def prepare(self, channels: int) -> None:
        self.call("qmp_capabilities")
        self.call("migrate-set-capabilities",
                  {"capabilities": [{"capability": name, "state": True} for name in ("multifd", "return-path")]})
        self.call("migrate-set-parameters", {"tls-creds": "tls", "multifd-channels": channels})

    def await_end(self) -> str:
        deadline = time.monotonic() + WAIT_S
        while True:
            status: str = self.call("query-migrate")["status"]
            if status in ("failed", "cancelled", "completed") or time.monotonic() > deadline:
                return status
            time.sleep(0.005)

    def end(self) -> None:
        self.process.kill()
        self.process.wait()
        self.lines.close()
        self.monitor.close()


def trial(keys: str, channels: int, is_late: bool) -> dict[str, Any]:
    source, destination = Qemu(keys, "client"), Qemu(keys, "server", "-incoming", "defer")
    result: dict[str, Any] = {"channels": channels}
    try:
        refused = f"{SYN} 1 drop; {SYN} {channels}" if is_late else f"{SYN} 1"
        subprocess.run(["nft", "-f", "-"], input=RULES.format(refused), text=True, check=True)
        source.prepare(channels)
        destination.prepare(channels)
        destination.call("migrate-incoming", {"uri": f"tcp:127.0.0.1:{PORT}"})
        try:
            source.call("migrate", {"uri": f"tcp:127.0.0.1:{PORT}"})
            time.sleep(1.1 if is_late else 0)  # until TCP repeats the SYN
            result["migration"] = source.await_end()
            result["error"] = source.call("query-migrate").get("error-desc", "")
            destination.process.kill()  # as libvirt does after a failure
            time.sleep(0.05)
            if is_late:
                source.call("migrate_cancel")
                result["after_cancel"] = source.await_end()
            result["source"] = source.call("query-status")["status"]
        except ConnectionError:
            result["source"] = signal.Signals(-source.process.wait(10)).name
        except TimeoutError:
            result["source"] = "hung"
        return result
    finally:
        source.end()
        destination.end()


def make_keys(keys: str) -> None:
    def request(name: str, *more: str) -> None:
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
             "-subj", f"/CN={name}", "-keyout", f"{name}-key.pem", "-out", f"{name}-cert.pem", *more],
            cwd=keys, check=True, capture_output=True)

    request("ca")
    for name in ("server", "client"):
        request(name, "-CA", "ca-cert.pem", "-CAkey", "ca-key.pem", "-addext", "basicConstraints=critical,CA:FALSE",
                "-addext", "subjectAltName=IP:127.0.0.1")


def main() -> None:
    if os.readlink("/proc/self/ns/net") == os.readlink(f"/proc/{os.getppid()}/ns/net"):
        sys.exit("Run this with unshare --net, because it adds a rule to the firewall.")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    print(json.dumps({"qemu": subprocess.check_output([QEMU, "--version"], text=True).splitlines()[0]}))
    with tempfile.TemporaryDirectory() as keys:
        make_keys(keys)
        for _ in range(int(sys.argv[1]) if len(sys.argv) > 1 else 200):
            for channels in (2, 1):
                print(json.dumps(trial(keys, channels, sys.argv[2:] == ["late"])), flush=True)


if __name__ == "__main__":
    main()
