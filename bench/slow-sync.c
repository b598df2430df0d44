// A library for LD_PRELOAD that delays every sync, as on a network disk.
// The file SYNC_DELAY_FILE has the delay in microseconds as decimal digits. It can be overwritten in place while the process runs.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const char *microseconds;

__attribute__((constructor)) static void map_delay(void) {
  int file = open(getenv("SYNC_DELAY_FILE"), O_RDONLY);
  microseconds = mmap(NULL, 16, PROT_READ, MAP_SHARED, file, 0);
  if (microseconds == MAP_FAILED) abort();
  close(file);
}

static void delay(void) {
  long wanted = atol(microseconds);
  if (wanted > 0) nanosleep(&(struct timespec){wanted / 1000000, wanted % 1000000 * 1000}, NULL);
}

#define DELAYED(name)                         \
  int name(int file) {                        \
    static int (*real)(int);                  \
    if (!real) real = dlsym(RTLD_NEXT, #name); \
    delay();                                  \
    return real(file);                        \
  }

DELAYED(fsync)
DELAYED(fdatasync)
DELAYED(syncfs)
