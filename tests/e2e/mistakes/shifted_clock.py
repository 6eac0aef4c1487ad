"""Shifts the wall clock of one process with a preloaded library. The machine's clock is not changed."""
import ctypes
import mmap
import os
import subprocess
from pathlib import Path

from bv_node import Node

SOURCE = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static volatile long no_shift, *shift_s = &no_shift;
static int (*real_gettime)(clockid_t, struct timespec*);

__attribute__((constructor)) static void map_shift(void) {
  real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  shift_s = mmap(0, sizeof(long), PROT_READ, MAP_SHARED, open(getenv("CLOCK_SHIFT_FILE"), O_RDONLY), 0);
}

int clock_gettime(clockid_t clock, struct timespec* time) {
  int status = real_gettime ? real_gettime(clock, time) : syscall(SYS_clock_gettime, clock, time);
  if (clock == CLOCK_REALTIME) time->tv_sec += *shift_s;
  return status;
}
"""


def build_library(folder: Path) -> Path:
    library = folder / "shifted_clock.so"
    subprocess.run(["cc", "-x", "c", "-shared", "-fPIC", "-o", library, "-"], input=SOURCE, text=True, check=True)
    return library


class ShiftedClock:
    """Applies from the node's next start on."""

    def __init__(self, node: Node, library: Path) -> None:
        path = node.folder / "clock-shift"
        path.write_bytes(bytes(8))
        with open(path, "r+b") as file:
            self.shift_s = ctypes.c_long.from_buffer(mmap.mmap(file.fileno(), 8))
        node.settings.update(LD_PRELOAD=library, CLOCK_SHIFT_FILE=path, ASAN_OPTIONS=os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0")

    def shift(self, seconds: int) -> None:
        self.shift_s.value = seconds
