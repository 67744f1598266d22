"""An ext4 file system whose device can be slow or stall: sick_device.py FOLDER MEGABYTES.

The device is a loop device on one file, which this program serves through FUSE. The file system is FOLDER/mounted.
Each line of stdin sets the state: {"id": 1, "flushMs": 300, "isStalled": false}. At the end of stdin, all is unmounted.
"""

import ctypes
import errno
import json
import os
import struct
import subprocess
import sys
import threading
import time

# The operations and the layouts are those of linux/fuse.h, version 7.26.
GETATTR, OPEN, READ, WRITE, STATFS, RELEASE, FSYNC, FLUSH, INIT = 3, 14, 15, 16, 17, 18, 20, 25, 26
WITHOUT_REPLY = (2, 36, 42)
BIG_WRITES = 1 << 5
WRITE_BYTES_MAX = 1 << 17
FIXED_REPLIES = {
    INIT: struct.pack("IIIIHHI40x", 7, 26, WRITE_BYTES_MAX, BIG_WRITES, 16, 12, WRITE_BYTES_MAX),
    OPEN: bytes(16),
    STATFS: bytes(80),
    RELEASE: b"",
    FSYNC: b"",
    FLUSH: b"",
}


class Device:
    def __init__(self, image):
        self.image = image
        self.flush_ms = 0
        self.works = threading.Event()
        self.works.set()

    def reply(self, operation, request):
        if operation in (READ, WRITE, FSYNC):
            self.works.wait()
        if operation == FSYNC and self.flush_ms > 0:
            time.sleep(self.flush_ms / 1000)
        position, count = struct.unpack_from("QI", request, 48)
        if operation == READ:
            return os.pread(self.image, count, position)
        if operation == WRITE:
            return struct.pack("I4x", os.pwrite(self.image, request[80 : 80 + count], position))
        if operation == GETATTR:
            size = os.fstat(self.image).st_size
            return struct.pack("Q8xQQQ36xII12xI4x", 9999, 1, size, size // 512, 0o100600, 1, 4096)
        return FIXED_REPLIES.get(operation)

    def serve(self, fuse):
        request = memoryview(bytearray(2 * WRITE_BYTES_MAX))
        while True:
            try:
                os.readv(fuse, [request])
                _, operation, unique = struct.unpack_from("IIQ", request)
                if operation in WITHOUT_REPLY:
                    continue
                body = self.reply(operation, request)
                error = -errno.ENOSYS if body is None else 0
                os.write(fuse, struct.pack("IiQ", 16 + len(body or b""), error, unique) + (body or b""))
            except OSError as failure:
                if failure.errno == errno.ENODEV:  # It is unmounted.
                    return
                if failure.errno != errno.ENOENT:  # The kernel has given up that request.
                    raise


def main(folder, megabytes):
    image_path, served, mounted = (os.path.join(folder, name) for name in ("image", "served", "mounted"))
    image = os.open(image_path, os.O_RDWR | os.O_CREAT)
    os.ftruncate(image, int(megabytes) << 20)
    subprocess.run(["mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_itable_init=0", image_path], check=True)
    os.mknod(served)
    os.mkdir(mounted)
    fuse = os.open("/dev/fuse", os.O_RDWR)
    options = f"fd={fuse},rootmode=100600,user_id=0,group_id=0"
    if ctypes.CDLL(None, use_errno=True).mount(b"sick", served.encode(), b"fuse", 0, options.encode()) != 0:
        raise OSError(ctypes.get_errno(), "the FUSE file was not mounted")
    device = Device(image)
    threading.Thread(target=device.serve, args=(fuse,), daemon=True).start()
    try:
        subprocess.run(["mount", "-o", "loop", served, mounted], check=True)
        for line in sys.stdin:
            state = json.loads(line)
            device.flush_ms = state["flushMs"]
            if state["isStalled"]:
                device.works.clear()
            else:
                device.works.set()
            print(json.dumps({"id": state["id"]}), flush=True)
    finally:
        device.flush_ms = 0
        device.works.set()
        subprocess.run(["umount", "--lazy", mounted, served], check=False)


# A test that ends early kills its children. This grandchild survives that, and unmounts.
if os.fork() == 0:
    os.setsid()
    main(*sys.argv[1:])
else:
    sys.exit(os.waitstatus_to_exitcode(os.wait()[1]))
