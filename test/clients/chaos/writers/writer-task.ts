/** What a writer in Node has to do, from its arguments, and its way to report; see README.md. */
export interface Target {
  readonly topic: string;
  readonly partition: number;
}

export class WriterTask {
  readonly bootstrapServers: readonly string[];
  readonly name: string;
  /** Timestamp of record 0. */
  readonly baseTimestamp: number;
  readonly recordsPerSecond: number;
  readonly codec: string;
  readonly targets: readonly Target[];
  #hasEnded = false;

  /** `client` is its name, for the message that it does not read. */
  constructor(client: string) {
    const [, , mode, bootstrap = '', name = '', base = '', rate = '', codec = '', targets = ''] =
      process.argv;
    if (mode !== 'write') throw new Error(`${client} reads in groups only`);
    this.bootstrapServers = bootstrap.split(',');
    this.name = name;
    this.baseTimestamp = Number(base);
    this.recordsPerSecond = Number(rate);
    this.codec = codec;
    this.targets = targets.split(',').map((target) => {
      const colon = target.lastIndexOf(':');
      return { topic: target.slice(0, colon), partition: Number(target.slice(colon + 1)) };
    });
    process.stdin.on('end', () => (this.#hasEnded = true)).resume();
  }

  /** True from the end of stdin on. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }
}

export const say = (line: string): boolean => process.stdout.write(`${line}\n`);

/** Output that its reader has not taken yet would be lost by `process.exit` alone. */
export const exitAfterOutput = (): boolean => process.stdout.write('', () => process.exit(0));
