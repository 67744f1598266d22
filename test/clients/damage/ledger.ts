/** The records that kafkajs has written to one partition with acks=all, and reads of kcat that must agree with them. */
import assert from 'node:assert/strict';
import type { Producer } from 'kafkajs';
import { patienceMs } from '../../support/patience.ts';
import { kcat } from '../../support/programs/kcat.ts';

export interface LedgerOptions {
  readonly topic: string;
  readonly partition?: number;
  readonly valueBytes: number;
  /** For a compacted topic: every second record replaces one of this many keys. */
  readonly repeatedKeys?: number;
}

export class Ledger {
  readonly name: string;
  /** The offset after the last acknowledged record, also of an aborted transaction. */
  end = 0;
  /** The numbers of records that were written, and that kcat has read. */
  readonly counts = { written: 0, read: 0 };
  readonly #options: LedgerOptions;
  /** By offset, the number of each record that a reader must get. Markers and aborted records leave holes. */
  readonly #numbers: (number | undefined)[] = [];
  /** By key, the number of its newest record that was sent and will be committed. */
  readonly #newest = new Map<string, number>();

  constructor(options: LedgerOptions) {
    this.#options = options;
    this.name = `${options.topic}-${options.partition ?? 0}`;
  }

  #keyOf(number: number): string {
    const { repeatedKeys } = this.#options;
    return repeatedKeys === undefined || number % 2 === 0
      ? `key-${number}`
      : `repeated-${number % repeatedKeys}`;
  }

  #valueOf(number: number): string {
    return ''.padEnd(this.#options.valueBytes, `${this.name}/${number},`);
  }

  /** Writes one batch. Only one call may be in flight. */
  async write(producer: Pick<Producer, 'send'>, records: number, willAbort = false): Promise<void> {
    const { topic, partition = 0 } = this.#options;
    const numbers = Array.from({ length: records }, () => this.counts.written++);
    const visible = willAbort ? [] : numbers;
    for (const number of visible) this.#newest.set(this.#keyOf(number), number);
    const messages = numbers.map((number) => ({
      partition,
      key: this.#keyOf(number),
      value: this.#valueOf(number),
    }));
    const [answer] = await producer.send({ topic, acks: -1, messages });
    const baseOffset = Number(answer!.baseOffset);
    assert.ok(baseOffset >= this.end, `${this.name} goes back from ${this.end} to ${baseOffset}`);
    for (const [index, number] of visible.entries()) this.#numbers[baseOffset + index] = number;
    this.end = baseOffset + records;
  }

  /** Reads up to `records` committed records from this offset on. None may be missing between them. */
  async readFrom(bootstrap: string, from: number, records: number): Promise<void> {
    await this.#read(bootstrap, from, ['-e', '-c', String(records)]);
  }

  /** Call it when all transactions have ended. */
  async readAll(bootstrap: string): Promise<void> {
    // After a restart, the high watermark may still be low, and kcat would take it for the end. This read waits for the last record.
    await this.#read(bootstrap, this.#numbers.length - 1, ['-c', '1']);
    this.#assertNoneMissing(await this.#read(bootstrap, 0, ['-e']), this.end);
  }

  /** Returns the offset after the last record that it has compared. */
  async #read(bootstrap: string, from: number, limit: readonly string[]): Promise<number> {
    const { topic, partition = 0 } = this.#options;
    const settings = [
      'check.crcs=true',
      'isolation.level=read_committed',
      'fetch.wait.max.ms=20',
      'auto.offset.reset=error',
    ];
    const place = ['-b', bootstrap, '-t', topic, '-p', String(partition), '-o', String(from)];
    const args = ['-C', ...place, ...limit, '-f', '%o %k %s\n', ...settings.flatMap((one) => ['-X', one])];
    const { code, stdout, stderr } = await kcat(args, { timeoutMs: patienceMs / 2 });
    let next = from;
    for (const line of stdout.toString().split('\n').slice(0, -1)) {
      const offset = Number.parseInt(line, 10);
      // A reader can get a record before its writer gets the acknowledgement.
      if (offset >= this.end) break;
      assert.ok(offset >= next, `a read of ${this.name} goes back from ${next} to ${offset}`);
      this.#assertNoneMissing(next, offset);
      const number =
        this.#numbers[offset] ?? assert.fail(`offset ${offset} of ${this.name} has no committed record`);
      assert.equal(line, `${offset} ${this.#keyOf(number)} ${this.#valueOf(number)}`);
      this.counts.read++;
      next = offset + 1;
    }
    assert.equal(
      code,
      0,
      `kcat has stopped at offset ${next} of ${this.name}, which ends at ${this.end}\n${stderr}`,
    );
    return next;
  }

  /** Only a later value of its key excuses a missing record. */
  #assertNoneMissing(from: number, to: number): void {
    for (let offset = from; offset < to; offset++) {
      const number = this.#numbers[offset];
      if (number !== undefined && this.#newest.get(this.#keyOf(number)) === number)
        assert.fail(`the acknowledged record at offset ${offset} of ${this.name} is missing`);
    }
  }
}
