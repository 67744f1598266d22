/**
 * Real producers that count for each of their keys, and real groups that read them. Each client chooses the partitions with its own hash,
 * and has idempotence on. A value is `client/key:counter`.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DriverClient } from '../conformance/driver-client.ts';
import type { GroupRecord, JoinOptions, Member } from '../conformance/group/member.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustHold } from '../../support/violation.ts';
import { until as pollUntil } from '../../support/until.ts';

const roundMs = 400;

export const until = (what: () => string, isTrue: () => boolean | Promise<boolean>): Promise<void> =>
  pollUntil(what, isTrue, { limitMs: 2 * patienceMs, pauseMs: 200, ref: false });

/** Sends one record for each key, waits for the acknowledgements, and begins again. */
export class KeyedWriter {
  readonly name: string;
  readonly keys: readonly string[];
  /** Number of acknowledged records of each key. */
  rounds = 0;
  /** May be replaced while the writer is stopped. */
  client: DriverClient;
  readonly #send: (round: number) => Promise<void>;
  #isWriting = false;
  #writing: Promise<void> = Promise.resolve();
  #failure: Error | undefined;

  constructor(client: DriverClient, topic: string, keys: number, transactionalId?: string) {
    this.name = transactionalId ?? client.name;
    this.keys = Array.from({ length: keys }, (_, key) => `${this.name}/${key}`);
    this.client = client;
    this.#send = (round) => {
      const records = this.keys.map((key) => ({
        key: Buffer.from(key),
        value: Buffer.from(`${key}:${round}`),
      }));
      return this.client.send(topic, records, transactionalId);
    };
  }

  start(): void {
    this.#isWriting = true;
    this.#writing = this.#write().catch((error: unknown) => void (this.#failure = error as Error));
  }

  async #write(): Promise<void> {
    while (this.#isWriting) {
      const pause = sleep(roundMs);
      await this.#send(this.rounds);
      this.rounds++;
      await pause;
    }
  }

  /** Rejects if a send has failed. */
  progress(rounds: number): Promise<void> {
    const wanted = this.rounds + rounds;
    return until(
      () => `${this.name} is stuck`,
      () => (assert.ifError(this.#failure), this.rounds >= wanted),
    );
  }

  async stop(): Promise<void> {
    this.#isWriting = false;
    await this.#writing;
    assert.ifError(this.#failure);
  }
}

export class KeyedGroup {
  readonly options: JoinOptions;
  /** Values that came before an earlier one of their key. */
  readonly inversions: string[] = [];
  /** Values that are in the log more than once. */
  readonly duplicates: string[] = [];
  /** By value. */
  readonly places: Map<string, Pick<GroupRecord, 'partition' | 'offset'>> = new Map();
  readonly #client: DriverClient;
  #members: Member[] = [];

  constructor(client: DriverClient, options: JoinOptions) {
    this.#client = client;
    this.options = options;
  }

  async join(members: number): Promise<void> {
    while (this.#members.length < members) {
      const member = await this.#client.join(this.options);
      member.watch((event) => {
        if (event.event === 'records') for (const record of member.records.splice(0)) this.#process(record);
      });
      this.#members.push(member);
    }
  }

  async leave(): Promise<void> {
    await Promise.all(this.#members.splice(0).map((member) => member.leave()));
  }

  #process({ value: bytes, partition, offset }: GroupRecord): void {
    const value = String(bytes);
    const [key, counter] = value.split(':');
    const known = this.places.get(value);
    if (counter !== '0' && !this.places.has(`${key}:${Number(counter) - 1}`)) this.inversions.push(value);
    if (known === undefined) this.places.set(value, { partition, offset });
    else if (known.partition !== partition || known.offset !== offset)
      this.duplicates.push(`${value} at ${known.partition}@${known.offset} and ${partition}@${offset}`);
  }

  /** Resolves when the group has read each record that is acknowledged now. */
  untilRead(writers: readonly KeyedWriter[]): Promise<void> {
    let missing = writers.flatMap(({ keys, rounds }) =>
      keys.flatMap((key) => Array.from({ length: rounds }, (_, round) => `${key}:${round}`)),
    );
    const { groupId } = this.options;
    return mustHold(`${groupId} reads each acknowledged record`, () =>
      until(
        () => `it lacks ${missing.length}, such as ${missing[0]}; ${this.#members.join('; ')}`,
        () => (missing = missing.filter((value) => !this.places.has(value))).length === 0,
      ),
    );
  }
}
