// Log lines: a short constant message and fields. No message is built from input; input goes into fields.

export type LogFields = Readonly<Record<string, unknown>>;

/** A level hides the lines of the levels before it. No line has `trace` or `fatal`, but Kafka's tools may set them. */
export const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;

export type LogLevel = (typeof logLevels)[number];

export interface Logger {
  /** Undefined if the level cannot change. */
  readonly level?: { get(): LogLevel; set(level: LogLevel): void };
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}

export const silentLogger: Logger = { debug() {}, info() {}, warn() {}, error() {} };
