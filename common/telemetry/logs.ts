// Implements the Logger port with pino: JSON lines to a pipe, coloured lines to a terminal. The default is stderr, because stdout
// is for the output of the command. A slow reader never blocks the broker (see line-sink.ts). There is no worker thread, and a
// disabled log level costs only a comparison.

import { createRequire } from 'node:module';
import { isatty } from 'node:tty';

import type { DestinationStream } from 'pino';
import { pino, stdSerializers } from 'pino';

import { printableJson } from '../base/printable.ts';
import { type LogFields, type Logger, type LogLevel, logLevels } from '../port/logger.ts';
import { LineSink } from './line-sink.ts';

export interface LogOptions {
  readonly level: LogLevel;
  /** Default: stderr. */
  readonly fileDescriptor?: number;
  /** Default: true if the descriptor is a terminal. */
  readonly pretty?: boolean;
  /** Fields to add to each line. */
  readonly fields?: LogFields;
}

export interface NodeLogger extends Logger {
  /** Lines that were dropped because the reader was too slow or gone. */
  readonly droppedLines: number;
  /** Writes the queued lines before the process exits. */
  flush(): void;
}

/** Fields whose values are hidden in the log. */
const secretFields = ['password', '*.password', 'secret', '*.secret', 'saslJaasConfig', '*.saslJaasConfig'];

const require = createRequire(import.meta.url);

/** pino-pretty is loaded only for a terminal. */
function prettyStream(fileDescriptor: number): DestinationStream {
  const pretty = require('pino-pretty') as (options: object) => DestinationStream;
  return pretty({
    destination: fileDescriptor,
    sync: true,
    ignore: 'pid,hostname',
    translateTime: 'SYS:HH:MM:ss.l',
  });
}

/** Converts bigint values, which JSON does not support. Otherwise logging such a field would throw. */
const printable = (value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value);

export function createLogger(options: LogOptions): NodeLogger {
  const { fileDescriptor = 2, fields = {} } = options;
  const sink = new LineSink(fileDescriptor);
  const isPretty = options.pretty ?? isatty(fileDescriptor);
  const stream = isPretty ? prettyStream(fileDescriptor) : sink;
  const lines = pino(
    {
      level: 'debug',
      base: { ...fields },
      timestamp: () => `,"time":"${new Date().toISOString()}"`,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { error: stdSerializers.err },
      redact: { paths: secretFields, censor: '[hidden]' },
      messageKey: 'message',
      // pino-pretty parses the line, so its escapes need a second backslash.
      hooks: { streamWrite: (line) => printableJson(line, isPretty ? '\\\\u' : '\\u') },
    },
    stream,
  );
  const firstRank = logLevels.indexOf(options.level);
  let rank = firstRank;
  const log = (at: LogLevel): Logger['info'] => {
    const ownRank = logLevels.indexOf(at);
    return (message, more) => {
      // A request that raises the level must not switch the audit log off.
      if (ownRank < rank && (ownRank < firstRank || more?.['audit'] === undefined)) return;
      const plain = Object.entries(more ?? {}).map(([key, value]) => [key, printable(value)] as const);
      lines[at](Object.fromEntries(plain), message);
    };
  };
  return {
    debug: log('debug'),
    info: log('info'),
    warn: log('warn'),
    error: log('error'),
    level: {
      get: () => logLevels[rank]!,
      set(level) {
        // Written at each level, because it explains why later lines are missing.
        lines.warn({ from: logLevels[rank], to: level }, 'log level changed');
        rank = logLevels.indexOf(level);
      },
    },
    flush: () => sink.flush(),
    get droppedLines() {
      return sink.droppedLines;
    },
  };
}
