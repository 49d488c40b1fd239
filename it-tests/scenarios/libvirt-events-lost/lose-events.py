"""Takes the place of libvirt's socket, and passes on everything except libvirt's events."""
import contextlib
import os
import socket
import struct
import threading

SOCKET = "/run/libvirt/libvirt-sock"
KEEPALIVE, MESSAGE = 0x6B656570, 2


def relay(source: socket.socket, target: socket.socket) -> None:
    packets = source.makefile("rb")
    with contextlib.suppress(OSError):
        while len(head := packets.read(20)) == 20:
            length, program, _, _, kind = struct.unpack(">5I", head)
            body = packets.read(length - 20)
            if kind == MESSAGE and program != KEEPALIVE:
                print("dropped an event", flush=True)
            else:
                target.sendall(head + body)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


os.rename(SOCKET, SOCKET + ".real")
with socket.create_server(SOCKET, family=socket.AF_UNIX) as server:
    while True:
        client, daemon = server.accept()[0], socket.socket(socket.AF_UNIX)
        daemon.connect(SOCKET + ".real")
        for ends in ((client, daemon), (daemon, client)):
            threading.Thread(target=relay, args=ends, daemon=True).start()
