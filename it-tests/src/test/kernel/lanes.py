"""qf-lane on the kernel's NFS and on a block device. No check depends on the machine's speed: caches, leases and the
grace period all last an hour, so what waits for one of them never returns."""
import faulthandler
import os
import time

from rig import DISKS, EXPORT, Client, Lane, Server, look, make, sh, stored


def expect(found: object, wanted: object) -> None:
    assert found == wanted, f"found {found!r} instead of {wanted!r}"


def next_tick() -> None:
    """NFSv3 knows a changed directory only by its time stamp, which advances every 10 ms here."""
    time.sleep(0.03)


def finds_a_file_that_was_missing(client: Client) -> None:
    name = f"{client.name}/cell"
    os.mkdir(f"{EXPORT}/{client.name}")
    assert not os.path.exists(f"{client.mount}/{name}")
    next_tick()
    make(name, b"n")
    assert not os.path.exists(f"{client.mount}/{name}"), "the client has not cached the absence"
    lane = client.lane(name)
    expect(lane.read(), "n")
    lane.close()


def notices_a_replaced_file(client: Client) -> None:
    name = f"{client.name}/cell"
    lane = client.lane(name)
    for moved, fill in (name, b"f"), (client.name, b"d"):
        expect(lane.write(b"o"), "")
        next_tick()
        os.rename(f"{EXPORT}/{moved}", f"{EXPORT}/{moved}.old")
        os.makedirs(f"{EXPORT}/{client.name}", exist_ok=True)
        make(name, fill)
        expect(lane.read(), fill.decode())
    os.remove(f"{EXPORT}/{name}")
    assert lane.write(b"x"), "a write to a deleted file counted"
    lane.close()


def names_root_squash() -> None:
    make("private")
    os.chmod(f"{EXPORT}/private", 0o600)
    squashed = Client(9, "vers=3,nolock")
    assert "no_root_squash" in squashed.lane("private").read()
    os.chown(f"{EXPORT}/private", 107, 107)
    os.rename(f"{EXPORT}/private", f"{EXPORT}/image")
    expect(look(f"{squashed.mount}/image"), "read")


def outlasts_a_dead_client_and_a_grace_period(server: Server, survivor: Client) -> None:
    make("cell")
    os.chmod(f"{EXPORT}/cell", 0o600)
    victim = Client(3)
    lane, other = survivor.lane("cell"), victim.lane("cell")
    expect(lane.write(b"a"), "")
    # The server would now give the victim a delegation, if the survivor had closed the file.
    expect(other.read(), "a")
    victim.cut()
    second = Client(4).lane("cell")
    expect(second.read(), "a")
    expect(lane.write(b"b"), "")
    server.stop()
    server.start()
    expect(lane.write(b"c"), "")
    expect(stored("cell"), b"c")
    # Linux 7.2 would have delegated the file to the first survivor, if it lacked this bit.
    expect(second.read(), "c")
    assert os.stat(f"{EXPORT}/cell").st_mode & 0o4000
    assert server.is_in_grace()


def uses_a_block_device() -> None:
    lane = Lane(f"{DISKS}b")
    expect(lane.write(b"b"), "")
    expect(lane.read(), "b")
    expect(sh(f"head -c 1 {DISKS}b"), "b")
    expect(look(f"{DISKS}b"), "read")


def main() -> None:
    faulthandler.dump_traceback_later(180, exit=True)
    server = Server(lease=3600, grace=3600)
    clients = [Client(1, "vers=4,actimeo=3600"), Client(2, "vers=3,nolock,actimeo=3600")]
    for client in clients:
        finds_a_file_that_was_missing(client)
        notices_a_replaced_file(client)
    names_root_squash()
    uses_a_block_device()
    outlasts_a_dead_client_and_a_grace_period(server, clients[0])


main()
