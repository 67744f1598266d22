/* Shared code of the reference servers copy-server and replica-server. Their peers are child processes, connected over loopback. */
#ifndef CAUDAL_BENCH_CHILD_PEER_H
#define CAUDAL_BENCH_CHILD_PEER_H
#include "wire.h"
#include <sys/wait.h>

static inline void must(bool isDone, const char *action) {
  if (isDone) return;
  perror(action);
  exit(EXIT_TRANSPORT);
}

/* Calls `run` in a new process, with one end of a blocking connection. Returns the other end. */
static inline int startPeer(void (*run)(int)) {
  int on = 1, listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  socklen_t addressBytes = sizeof address;
  must(!bind(listener, (struct sockaddr *)&address, addressBytes) && !listen(listener, 1), "listen");
  must(!getsockname(listener, (struct sockaddr *)&address, &addressBytes), "getsockname");
  if (fork() == 0) {
    int parent = connectLoopback(ntohs(address.sin_port));
    fcntl(parent, F_SETFL, 0);
    run(parent);
    exit(0);
  }
  int peer = accept(listener, NULL, NULL);
  setsockopt(peer, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return peer;
}

/* Ends these connections, and waits for all child processes. */
static inline void endPeers(const int *peers, int count) {
  for (int at = 0; at < count; at++) shutdown(peers[at], SHUT_RDWR);
  while (wait(NULL) > 0) continue;
}
#endif
