"""Creates the TUN device NAME. Each packet that the kernel sends to it comes back from it after DELAY_MS.

Not every kernel has netem, which does the same.
"""

import fcntl
import os
import select
import struct
import sys
import time
from collections import deque

TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000
BYTES_MAX = 1 << 16

_, name, delay_ms = sys.argv
device = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", name.encode(), IFF_TUN | IFF_NO_PI))

waiting = deque()
while True:
    pause = max(0, waiting[0][0] - time.monotonic()) if waiting else None
    if select.select([device], [], [], pause)[0]:
        packet = os.read(device, BYTES_MAX)
        waiting.append((time.monotonic() + int(delay_ms) / 1000, packet))
    while waiting and waiting[0][0] <= time.monotonic():
        os.write(device, waiting.popleft()[1])
