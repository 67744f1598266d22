/*
 * publish: the load of `produce` for NATS JetStream and for Redis streams. Their protocols have no batches, so a request is several
 * messages that leave with one write. Each message must get its own acknowledgement, which has two lines in both protocols.
 */
#define _GNU_SOURCE
#include "pipeline.h"

struct options {
  struct pace pace;
  int port, recordBytes, recordsPerBatch;
  bool redis;
};

static const char *const usage =
    "publish --port P [options]\n"
    "  --port N               the server's port on 127.0.0.1\n"
    "  --redis                the server is Redis; otherwise NATS, with a stream for the subject `bench`\n"
    "  --record-bytes N       bytes in a message (100)\n"
    "  --records-per-batch N  messages in a request (1)\n"
    "  --depth N              requests in flight (1)\n"
    "  --seconds N            at most 600 (3)\n"
    "  --max-bytes N          stop after about N bytes were sent (1500000000)\n"
    "Prints one JSON line. Exit code 2: wrong arguments; 3: connection failed; 4: missing or failed responses.\n";

static void parse(int count, char **arguments, struct options *options) {
  *options = (struct options){.recordBytes = 100, .recordsPerBatch = 1, .pace = usualPace};
  static const struct option known[] = {
      {"port", 1, 0, 'p'},  {"redis", 0, 0, 'e'},   {"record-bytes", 1, 0, 'b'}, {"records-per-batch", 1, 0, 'r'},
      {"depth", 1, 0, 'd'}, {"seconds", 1, 0, 's'}, {"max-bytes", 1, 0, 'm'},    {"help", 0, 0, 'h'},
      {0, 0, 0, 0}};
  for (int found; (found = getopt_long(count, arguments, "h", known, NULL)) != -1;) switch (found) {
      case 'p': options->port = whole("port", optarg, 1, 65535); break;
      case 'e': options->redis = true; break;
      case 'b': options->recordBytes = whole("record-bytes", optarg, 1, 1 << 20); break;
      case 'r': options->recordsPerBatch = whole("records-per-batch", optarg, 1, 1000); break;
      case 'd': options->pace.depth = whole("depth", optarg, 1, 4096); break;
      case 's': options->pace.seconds = number("seconds", optarg, 0.01, 600); break;
      case 'm': options->pace.maxBytes = number("max-bytes", optarg, 1, 1e11); break;
      case 'h': fputs(usage, stdout); exit(0);
      default: fputs(usage, stderr); exit(EXIT_USAGE);
    }
  if (optind < count || !options->port) {
    fputs(usage, stderr);
    exit(EXIT_USAGE);
  }
}

static void buildBody(const struct options *options, struct load *load) {
  const char *format = options->redis ? "*5\r\n$4\r\nXADD\r\n$5\r\nbench\r\n$1\r\n*\r\n$1\r\nv\r\n$%d\r\n" : "PUB bench acks %d\r\n";
  load->bodyCount = 1;
  load->bodies = allocate(1, sizeof *load->bodies);
  uint8_t *at = load->bodies[0] = allocate((size_t)options->recordsPerBatch, (size_t)options->recordBytes + 100);
  for (int i = 0; i < options->recordsPerBatch; i++) {
    at += sprintf((char *)at, format, options->recordBytes);
    for (int k = 0; k < options->recordBytes; k++) *at++ = (uint8_t)((k * 7 + i) & 0x7f);
    at = putBytes(at, "\r\n", 2);
  }
  load->bodyBytes = (size_t)(at - load->bodies[0]);
}

static size_t answerLength(const void *context, const uint8_t *received, size_t length) {
  const uint8_t *at = received, *end = received + length;
  for (int lines = 2 * ((const struct options *)context)->recordsPerBatch; lines > 0;) {
    const uint8_t *lineEnd = memchr(at, '\n', (size_t)(end - at));
    if (!lineEnd) return 0;
    if (*at == '-') {
      fprintf(stderr, "%.*s\n", (int)(lineEnd - at), at);
      exit(EXIT_ANSWERS);
    }
    /* NATS sends INFO and PING between the acknowledgements. */
    if (*at != 'I' && *at != 'P') lines--;
    at = lineEnd + 1;
  }
  return (size_t)(at - received);
}

static long checkAnswer(const void *context, const uint8_t *answer, size_t length) {
  return !((const struct options *)context)->redis && memmem(answer, length, "\"error\"", 7) ? 1 : 0;
}

int main(int count, char **arguments) {
  struct options options;
  parse(count, arguments, &options);
  struct load load = {.pace = options.pace, .check = checkAnswer, .textLength = answerLength, .context = &options};
  buildBody(&options, &load);
  openConnections(&load, options.port);
  static const char hello[] = "CONNECT {\"verbose\":false}\r\nSUB acks 1\r\n";
  if (!options.redis && write(load.connections[0].descriptor, hello, sizeof hello - 1) != sizeof hello - 1) return EXIT_TRANSPORT;
  struct outcome outcome = runLoad(&load);
  double records = (double)load.done * options.recordsPerBatch;
  printf("{\"recordsPerSecond\":%.1f,\"payloadMBPerSecond\":%.3f,", records / outcome.seconds,
         records * options.recordBytes / outcome.seconds / 1e6);
  return printOutcome(&load, &outcome);
}
