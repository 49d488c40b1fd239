"""Copies the guests' blocks of each image rbd/NAME to the file NAME.raw, until it is killed.

    rbd-follow.py DISK...    reads CEPH_CONF
"""
import os
import pathlib
import sys
import time

import rados
import rbd

GUEST_BLOCKS = 10 * 4096

with rados.Rados(conffile=os.environ["CEPH_CONF"]) as cluster, cluster.open_ioctx("rbd") as pool:
    # A read-only client does not count among an image's watchers.
    disks = [(rbd.Image(pool, pathlib.Path(file).stem, read_only=True), os.open(file, os.O_WRONLY))
             for file in sys.argv[1:]]
    while True:
        for image, file in disks:
            os.pwrite(file, image.read(0, GUEST_BLOCKS), 0)
        time.sleep(0.05)
