// slow-link DEVICE MICROSECONDS: returns each packet of a TUN device to the kernel after a delay. Unlike netem, it needs no kernel module.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { PACKETS_MAX = 256, PACKET_BYTES_MAX = 66000 };

static struct packet {
  long due_ns, bytes;
  char content[PACKET_BYTES_MAX];
} queue[PACKETS_MAX];

static long now_ns(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000 + time.tv_nsec;
}

int main(int count, char **arguments) {
  if (count != 3) errx(2, "usage: slow-link DEVICE MICROSECONDS");
  long delay_ns = atol(arguments[2]) * 1000, first = 0, end = 0;
  // With the header and the offloads, the kernel neither splits packets nor computes their checksums.
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
  strncpy(request.ifr_name, arguments[1], IFNAMSIZ - 1);
  int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (device < 0 || ioctl(device, TUNSETIFF, &request) || ioctl(device, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4)) err(1, "%s", arguments[1]);
  prctl(PR_SET_TIMERSLACK, 1);
  while (1) {
    for (struct packet *next; end - first < PACKETS_MAX; end++) {
      next = &queue[end % PACKETS_MAX];
      if ((next->bytes = read(device, next->content, PACKET_BYTES_MAX)) <= 0) break;
      next->due_ns = now_ns() + delay_ns;
    }
    struct packet *oldest = &queue[first % PACKETS_MAX];
    long wait_ns = first == end ? 1000000000 : oldest->due_ns - now_ns();
    if (wait_ns > 0) {
      ppoll(&(struct pollfd){device, end - first < PACKETS_MAX ? POLLIN : 0, 0}, 1, &(struct timespec){wait_ns / 1000000000, wait_ns % 1000000000}, NULL);
    } else if (write(device, oldest->content, oldest->bytes) < 0) {
      err(1, "%s", arguments[1]);
    } else if (++first == end) {
      first = end = 0; // keeps the packets in the CPU's cache
    }
  }
}
