/** A steady, idempotent producer of librdkafka with default timeouts. It notes when each record was acknowledged. */
import { join } from 'node:path';
import { JsonLines } from '../json-lines.ts';
import { patienceMs } from '../patience.ts';
import { pythonInterpreter } from '../programs/python.ts';
import { until } from '../until.ts';

export interface WriterLoad {
  readonly topic: string;
  readonly partitions: number;
  readonly recordsPerSecond: number;
  readonly recordBytes: number;
}

/** The times are those of `Date.now()`. */
export interface Write {
  readonly partition: number;
  readonly plannedAt: number;
  readonly ackedAt?: number;
  /** Only after `readInGroup`. */
  readonly readAt?: number;
}

export interface Audit {
  readonly acknowledged: number;
  readonly lost: number;
  /** Records that are not at their acknowledged offset. */
  readonly moved: number;
  readonly repeated: number;
  readonly errors: readonly string[];
}

export class TimedWriter {
  readonly #process: JsonLines;
  readonly #partitions: number;

  private constructor(python: string, bootstrap: string, load: WriterLoad) {
    const args = [bootstrap, load.topic, load.partitions, load.recordsPerSecond, load.recordBytes];
    this.#process = new JsonLines(python, [
      join(import.meta.dirname, 'timed_writer.py'),
      ...args.map(String),
    ]);
    this.#partitions = load.partitions;
  }

  static async start(bootstrap: string, load: WriterLoad): Promise<TimedWriter> {
    return new TimedWriter(await pythonInterpreter(), bootstrap, load);
  }

  /** Starts a consumer group. The audit then also waits until it has read and committed all records. */
  async readInGroup(): Promise<void> {
    const since = Date.now();
    await this.#process.ask({ name: 'read' }, patienceMs);
    const reads = async (): Promise<boolean> =>
      (await this.writesSince(since)).some(({ readAt }) => readAt !== undefined);
    await until('the group reads', reads, { pauseMs: 300 });
  }

  async writesSince(since: number): Promise<Write[]> {
    return (await this.#process.ask({ name: 'writes', since }, patienceMs))['answer'] as Write[];
  }

  /** A record without an acknowledgement counts with the time that it has waited so far. */
  async latenciesSince(since: number): Promise<number[]> {
    return (await this.writesSince(since)).map(({ plannedAt, ackedAt = Date.now() }) => ackedAt - plannedAt);
  }

  /** Waits until each partition has acknowledged a record that is newer than this call. */
  async untilAllProgress(): Promise<void> {
    const since = Date.now();
    const served = new Set<number>();
    const holds = async (): Promise<boolean> => {
      for (const { partition, ackedAt } of await this.writesSince(since))
        if (ackedAt !== undefined) served.add(partition);
      return served.size === this.#partitions;
    };
    await until(() => `only the partitions [${[...served].join()}] take writes`, holds, { pauseMs: 300 });
  }

  /** Ends the writes, and compares all acknowledgements with what a consumer reads. */
  async audit(): Promise<Audit> {
    return (await this.#process.ask({ name: 'audit' }, patienceMs))['answer'] as Audit;
  }

  kill(): Promise<void> {
    return this.#process.kill();
  }
}
