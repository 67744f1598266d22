/*
 * replica-server: the lower bound for one record at a time on up to three replicas. A client, a leader and its followers are
 * processes on loopback, without a protocol. The leader passes a record on, stores it, and answers when its followers have stored it.
 *
 * Prints one line of JSON with the latencies of the client.
 */
#define _GNU_SOURCE
#include "child-peer.h"

enum { RECORD_BYTES = 1000, BLOCK_BYTES = 4096, FILE_BYTES = 32 << 20, FOLLOWERS_MAX = 2, WARM_RECORDS = 10 };

static const char *const usage =
    "replica-server [options]\n"
    "  --folder PATH  folder for the files (.)\n"
    "  --durable      write each record to the device, into a file that exists already\n"
    "  --followers N  at most 2 (2)\n"
    "  --seconds N    duration (3)\n";

static const char *folder = ".";
static bool isDurable;
static double seconds = 3;
static _Alignas(BLOCK_BYTES) uint8_t block[BLOCK_BYTES];

static int openLog(void) {
  int file = open(folder, O_TMPFILE | O_RDWR | (isDurable ? O_DSYNC : 0), 0600);
  must(file >= 0, folder);
  if (!isDurable) return file;
  must(write(file, allocate(1, FILE_BYTES), FILE_BYTES) == FILE_BYTES, folder);
  posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
  /* Not all file systems have direct writes. */
  fcntl(file, F_SETFL, O_DIRECT);
  return file;
}

static void store(int file) {
  static off_t position;
  int bytes = isDurable ? BLOCK_BYTES : RECORD_BYTES;
  must(pwrite(file, block, bytes, isDurable ? position % FILE_BYTES : position) == bytes, "store");
  position += bytes;
}

static bool receive(int peer, int bytes) { return recv(peer, block, bytes, MSG_WAITALL) == bytes; }
static void pass(int peer, int bytes) { must(write(peer, block, bytes) == bytes, "send"); }

static void runFollower(int leader) {
  for (int file = openLog(); receive(leader, RECORD_BYTES); pass(leader, 1)) store(file);
}

static void runClient(int leader) {
  struct histogram *latencies = newHistogram();
  double end = 0;
  for (long count = 0; count <= WARM_RECORDS || nowSeconds() < end; count++) {
    double sentAt = nowSeconds();
    pass(leader, RECORD_BYTES);
    must(receive(leader, 1), "answer");
    if (count < WARM_RECORDS) end = nowSeconds() + seconds;
    else record(latencies, (nowSeconds() - sentAt) * 1e6);
  }
  printf("{\"p50Us\":%.0f,\"p99Us\":%.0f}\n", percentile(latencies, 0.5), percentile(latencies, 0.99));
}

int main(int count, char **arguments) {
  int followerCount = FOLLOWERS_MAX;
  static const struct option known[] = {{"folder", 1, 0, 'f'},  {"durable", 0, 0, 'd'}, {"followers", 1, 0, 'n'},
                                        {"seconds", 1, 0, 's'}, {"help", 0, 0, 'h'},    {0, 0, 0, 0}};
  for (int found; (found = getopt_long(count, arguments, "h", known, NULL)) != -1;) switch (found) {
      case 'f': folder = optarg; break;
      case 'd': isDurable = true; break;
      case 'n': followerCount = whole("followers", optarg, 0, FOLLOWERS_MAX); break;
      case 's': seconds = number("seconds", optarg, 0.01, 3600); break;
      case 'h': fputs(usage, stdout); return 0;
      default: fputs(usage, stderr); return EXIT_USAGE;
    }
  int followers[FOLLOWERS_MAX];
  for (int at = 0; at < followerCount; at++) followers[at] = startPeer(runFollower);
  int file = openLog(), client = startPeer(runClient);
  for (; receive(client, RECORD_BYTES); pass(client, 1)) {
    for (int at = 0; at < followerCount; at++) pass(followers[at], RECORD_BYTES);
    store(file);
    for (int at = 0; at < followerCount; at++) must(receive(followers[at], 1), "follower");
  }
  endPeers(followers, followerCount);
  return 0;
}
