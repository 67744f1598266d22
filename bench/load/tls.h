/*
 * With -DWITH_TLS, a tool speaks TLS 1.3: this file replaces the calls that connect, read and write. It offers one cipher suite, so
 * every broker does the same work. It does not verify the certificate of the broker.
 */
#ifndef CAUDAL_BENCH_TLS_H
#define CAUDAL_BENCH_TLS_H
#include "wire.h"
#ifdef WITH_TLS
#include <openssl/ssl.h>
#include <sys/uio.h>

enum { DESCRIPTORS_MAX = 2048, TLS_REQUEST_BYTES_MAX = 4 << 20 };
static SSL *sessions[DESCRIPTORS_MAX];

static inline int connectTls(int port) {
  SSL_CTX *context = SSL_CTX_new(TLS_client_method());
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256");
  SSL_CTX_set_read_ahead(context, 1);
  SSL_CTX_set_default_read_buffer_len(context, 1 << 18);
  int descriptor = connectLoopback(port);
  SSL *session = SSL_new(context);
  if (descriptor >= DESCRIPTORS_MAX || !SSL_set_fd(session, descriptor) || SSL_connect(session) != 1) {
    fprintf(stderr, "127.0.0.1:%d: no TLS handshake\n", port);
    exit(EXIT_TRANSPORT);
  }
  sessions[descriptor] = session;
  return descriptor;
}

/* Converts a result of OpenSSL to that of a system call. */
static inline ssize_t resultOf(int descriptor, int result) {
  if (result > 0) return result;
  int error = SSL_get_error(sessions[descriptor], result);
  errno = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? EAGAIN : EPROTO;
  return -1;
}

static inline ssize_t readTls(int descriptor, void *into, size_t length) {
  return resultOf(descriptor, SSL_read(sessions[descriptor], into, (int)length));
}

/* Writes all bytes or none. After EAGAIN, the caller must repeat the call with the same bytes. */
static inline ssize_t writeTls(int descriptor, const void *bytes, size_t length) {
  return resultOf(descriptor, SSL_write(sessions[descriptor], bytes, (int)length));
}

static inline ssize_t writePartsTls(int descriptor, const struct iovec *parts, int count) {
  static uint8_t joined[TLS_REQUEST_BYTES_MAX];
  uint8_t *at = joined;
  for (int i = 0; i < count; i++) {
    if (parts[i].iov_len > (size_t)(joined + sizeof joined - at)) {
      errno = EMSGSIZE;
      return -1;
    }
    at = putBytes(at, parts[i].iov_base, parts[i].iov_len);
  }
  return writeTls(descriptor, joined, (size_t)(at - joined));
}

#define connectLoopback connectTls
#define read readTls
#define write writeTls
#define writev writePartsTls
#endif
#endif
