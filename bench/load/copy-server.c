/*
 * copy-server: the lower bound for a broker that verifies stored bytes before it sends them. It reads a file from the page cache into
 * memory, computes checksums, and sends the bytes over loopback, without a protocol. Child processes are the readers. All get the same
 * bytes, which are read only once.
 *
 * Prints one line of JSON with the throughput, and the CPU time of the server.
 */
#define _GNU_SOURCE
#include "child-peer.h"

enum { BLOCK_BYTES = 1 << 20, READERS_MAX = 64 };
static int responseBytes = 8 << 20;

static const char *const usage =
    "copy-server [options]\n"
    "  --folder PATH       folder for the file (.)\n"
    "  --megabytes N       size of the file (400)\n"
    "  --response-bytes N  at most 1 MiB, or a multiple of it (8388608)\n"
    "  --readers N         (1)\n"
    "  --seconds N         duration (3)\n";

/* CRC-32C of three parts side by side, which keeps the instruction busy. Other processors compute nothing: the bound is lower there. */
#ifdef __x86_64__
__attribute__((target("sse4.2"))) static uint64_t checksums(const uint64_t *words, size_t count) {
  uint64_t first = 0, second = 0, third = 0;
  for (size_t at = 0, part = count / 3; at < part; at++) {
    first = __builtin_ia32_crc32di(first, words[at]);
    second = __builtin_ia32_crc32di(second, words[part + at]);
    third = __builtin_ia32_crc32di(third, words[2 * part + at]);
  }
  return first ^ second ^ third;
}
#else
#define checksums(words, count) 0
#endif

/* Asks for one response after the other, until the server closes the connection. */
static void runClient(int server) {
  int buffer = 4 << 20;
  setsockopt(server, SOL_SOCKET, SO_RCVBUF, &buffer, sizeof buffer);
  uint8_t *response = memset(allocate(1, responseBytes), 1, responseBytes);
  while (write(server, "?", 1) == 1 && recv(server, response, responseBytes, MSG_WAITALL) > 0) continue;
}

int main(int count, char **arguments) {
  const char *folder = ".";
  int blocks = 400, readers = 1;
  double seconds = 3;
  static const struct option known[] = {
      {"folder", 1, 0, 'f'}, {"megabytes", 1, 0, 'm'}, {"seconds", 1, 0, 's'}, {"response-bytes", 1, 0, 'b'},
      {"readers", 1, 0, 'r'}, {"help", 0, 0, 'h'}, {0, 0, 0, 0}};
  for (int found; (found = getopt_long(count, arguments, "h", known, NULL)) != -1;) switch (found) {
      case 'f': folder = optarg; break;
      case 'm': blocks = whole("megabytes", optarg, 1, 10000); break;
      case 'b': responseBytes = whole("response-bytes", optarg, 8, 1 << 28); break;
      case 'r': readers = whole("readers", optarg, 1, READERS_MAX); break;
      case 's': seconds = number("seconds", optarg, 0.01, 3600); break;
      case 'h': fputs(usage, stdout); return 0;
      default: fputs(usage, stderr); return EXIT_USAGE;
    }
  int step = responseBytes < BLOCK_BYTES ? responseBytes : BLOCK_BYTES;
  if (responseBytes % step) return fputs(usage, stderr), EXIT_USAGE;
  uint64_t *block = memset(allocate(1, BLOCK_BYTES), 'x', BLOCK_BYTES);
  int file = open(folder, O_TMPFILE | O_RDWR, 0600);
  for (int at = 0; at < blocks; at++) must(write(file, block, BLOCK_BYTES) == BLOCK_BYTES, folder);

  int clients[READERS_MAX];
  for (int at = 0; at < readers; at++) clients[at] = startPeer(runClient);
  off_t position = 0, fileBytes = (off_t)blocks * BLOCK_BYTES / step * step;
  double began = nowSeconds(), cpuBefore = cpuSeconds();
  while (nowSeconds() - began < seconds) {
    for (int at = 0; at < readers; at++) must(read(clients[at], block, 1) == 1, "request");
    for (off_t end = position + responseBytes; position < end; position += step) {
      must(pread(file, block, step, position % fileBytes) == step, "read");
      block[0] = checksums(block, step / sizeof *block);
      for (int at = 0; at < readers; at++) must(write(clients[at], block, step) == step, "send");
    }
  }
  double sent = (double)position * readers;
  printf("{\"MBPerSecond\":%.1f,\"cpuSecondsPerGB\":%.4f}\n", sent / 1e6 / (nowSeconds() - began),
         (cpuSeconds() - cpuBefore) / (sent / 1e9));
  endPeers(clients, readers);
  return 0;
}
