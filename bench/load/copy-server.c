/*
 * copy-server: the lower bound for a broker that looks at stored bytes before it sends them. It reads a file from the page cache into
 * memory and sends it over loopback, without a protocol and without checksums. A child process is the client.
 *
 * Prints one line of JSON with the throughput, and the CPU time of the server.
 */
#define _GNU_SOURCE
#include "wire.h"
#include <sys/wait.h>

enum { BLOCK_BYTES = 1 << 20, RESPONSE_BYTES = 8 << 20 };

static const char *const usage =
    "copy-server [options]\n"
    "  --folder PATH  folder for the file (.)\n"
    "  --megabytes N  size of the file (400)\n"
    "  --seconds N    duration (3)\n";

static void must(bool isDone, const char *action) {
  if (isDone) return;
  perror(action);
  exit(EXIT_TRANSPORT);
}

/* Asks for one response after the other, until the server closes the connection. */
static void runClient(int port) {
  int server = connectLoopback(port);
  fcntl(server, F_SETFL, 0);
  uint8_t *response = allocate(1, RESPONSE_BYTES);
  while (write(server, "?", 1) == 1 && recv(server, response, RESPONSE_BYTES, MSG_WAITALL) > 0) continue;
  exit(0);
}

/* Returns the connection to a new client. */
static int startClient(void) {
  int on = 1, listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  socklen_t addressBytes = sizeof address;
  must(!bind(listener, (struct sockaddr *)&address, addressBytes) && !listen(listener, 1), "listen");
  must(!getsockname(listener, (struct sockaddr *)&address, &addressBytes), "getsockname");
  if (fork() == 0) runClient(ntohs(address.sin_port));
  int client = accept(listener, NULL, NULL);
  setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return client;
}

int main(int count, char **arguments) {
  const char *folder = ".";
  int blocks = 400;
  double seconds = 3;
  static const struct option known[] = {
      {"folder", 1, 0, 'f'}, {"megabytes", 1, 0, 'm'}, {"seconds", 1, 0, 's'}, {"help", 0, 0, 'h'}, {0, 0, 0, 0}};
  for (int found; (found = getopt_long(count, arguments, "h", known, NULL)) != -1;) switch (found) {
      case 'f': folder = optarg; break;
      case 'm': blocks = whole("megabytes", optarg, 1, 10000); break;
      case 's': seconds = number("seconds", optarg, 0.01, 3600); break;
      case 'h': fputs(usage, stdout); return 0;
      default: fputs(usage, stderr); return EXIT_USAGE;
    }
  uint8_t *block = memset(allocate(1, BLOCK_BYTES), 'x', BLOCK_BYTES);
  int file = open(folder, O_TMPFILE | O_RDWR, 0600);
  for (int at = 0; at < blocks; at++) must(write(file, block, BLOCK_BYTES) == BLOCK_BYTES, folder);

  int client = startClient();
  off_t sent = 0;
  double began = nowSeconds(), cpuBefore = cpuSeconds();
  while (nowSeconds() - began < seconds) {
    must(read(client, block, 1) == 1, "request");
    for (off_t end = sent + RESPONSE_BYTES; sent < end; sent += BLOCK_BYTES) {
      must(pread(file, block, BLOCK_BYTES, sent % ((off_t)blocks * BLOCK_BYTES)) == BLOCK_BYTES, "read");
      must(write(client, block, BLOCK_BYTES) == BLOCK_BYTES, "send");
    }
  }
  printf("{\"MBPerSecond\":%.1f,\"cpuSecondsPerGB\":%.4f}\n", sent / 1e6 / (nowSeconds() - began),
         (cpuSeconds() - cpuBefore) / (sent / 1e9));
  close(client);
  wait(NULL);
  return 0;
}
