/* A library for LD_PRELOAD that blocks fsync and fdatasync while the file named in HELD_SYNCS exists. */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int sync_when_released(long call, int descriptor) {
    const char *file = getenv("HELD_SYNCS");
    while (file != NULL && access(file, F_OK) == 0) {
        usleep(5000);
    }
    return (int)syscall(call, descriptor);
}

int fsync(int descriptor) { return sync_when_released(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return sync_when_released(SYS_fdatasync, descriptor); }
