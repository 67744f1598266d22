/**
 * A correct client that runs during an attack. It writes numbered records with its own fill byte, one after another, and reads them
 * back. It detects errors, lost or wrong bytes, a changed order and slow responses.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';

/** Sizes from small records, which are copied, to large ones, which get their own memory. */
const recordBytes = [60, 700, 5_000, 40_000, 200_000];

interface Pace {
  /** It uses this many of the record sizes in turn. */
  readonly sizes: number;
  readonly pauseMs: number;
}

const busy: Pace = { sizes: 2, pauseMs: 4 };
export const allSizes: Pace = { ...busy, sizes: recordBytes.length };
/** For single attacks, whose tests mostly wait for the probe. */
export const calm: Pace = { ...busy, pauseMs: 40 };

export interface WitnessReport {
  readonly written: number;
  readonly read: number;
  readonly medianMs: number;
  readonly worstMs: number;
}

export class Witness {
  readonly #client: WireClient;
  readonly #topic: string;
  readonly #fill: number;
  readonly #pace: Pace;
  readonly #roundTripsMs: number[] = [];
  #written = 0;
  #read = 0;
  #stopped = false;
  #running: Promise<void> | undefined;
  /** The first error, if any. */
  complaint: unknown;

  private constructor(client: WireClient, topic: string, fill: number, pace: Pace) {
    this.#pace = pace;
    this.#client = client;
    this.#topic = topic;
    this.#fill = fill;
  }

  static async start(bootstrap: string, fill: number, pace: Pace = busy): Promise<Witness> {
    const client = await WireClient.connect(bootstrap);
    const topic = `witness-${fill}`;
    await client.createTopic(topic, { configs: { 'retention.bytes': '-1' } });
    const witness = new Witness(client, topic, fill, pace);
    witness.#running = witness.#run().catch((error: unknown) => {
      witness.complaint = error;
    });
    return witness;
  }

  #recordOf(number: number): Uint8Array {
    const value = new Uint8Array(recordBytes[(number + this.#fill) % this.#pace.sizes]!).fill(this.#fill);
    new DataView(value.buffer).setUint32(0, number);
    return value;
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      const began = performance.now();
      const offset = await this.#client.append(this.#topic, batchOf([record(this.#recordOf(this.#written))]));
      assert.equal(offset, this.#written, 'each record must get the next offset');
      this.#written++;
      for (const { offset: at, value } of await this.#client.readAll(this.#topic, this.#read)) {
        assert.equal(at, this.#read, 'records must be in order');
        assert.deepEqual(value, this.#recordOf(this.#read), 'the bytes of a record must be unchanged');
        this.#read++;
      }
      assert.equal(this.#read, this.#written, 'all acknowledged records must be readable');
      this.#roundTripsMs.push(performance.now() - began);
      await sleep(this.#pace.pauseMs);
    }
  }

  /** Stops the client, reads all records again from the start, and throws the first error. */
  async stop(): Promise<WitnessReport> {
    this.#stopped = true;
    await this.#running;
    if (this.complaint !== undefined) throw this.complaint;
    const all = await this.#client.readAll(this.#topic);
    assert.equal(all.length, this.#written);
    for (const [index, { offset, value }] of all.entries()) {
      assert.equal(offset, index);
      assert.deepEqual(value, this.#recordOf(index));
    }
    await this.#client.close();
    const sorted = this.#roundTripsMs.toSorted((a, b) => a - b);
    return {
      written: this.#written,
      read: this.#read,
      medianMs: sorted[sorted.length >> 1] ?? 0,
      worstMs: sorted.at(-1) ?? 0,
    };
  }
}
