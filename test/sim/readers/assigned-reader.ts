/**
 * A reader like a Spark job. It joins no group, commits nothing, and sends no epoch of its last record. For each round it asks ListOffsets
 * for the ends of the partitions, and expects Fetch to return all records up to there.
 */
import { openBatch, splitBatches } from '../../../client/batch-decoder.ts';
import { sendFetch } from '../../../client/fetch-request.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { PartitionError } from '../../../client/errors.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { SimClient } from '../world/sim-client.ts';
import type { SimMachine } from '../world/sim-machine.ts';

export class AssignedReader {
  /** By partition. It is the checkpoint, which only a round without a failure changes. */
  positions: ReadonlyMap<number, number> = new Map();
  readonly values: string[] = [];
  /** These two are Spark's options, with its defaults. */
  failOnDataLoss = true;
  pollTimeoutMs = 120_000;
  readonly #machine: SimMachine;
  #client: SimClient;

  constructor(cluster: ScriptedCluster, host = 20) {
    this.#machine = cluster.newMachine(host);
    this.#client = new SimClient(this.#machine, cluster.machines);
  }

  get clientId(): string {
    return this.#machine.address;
  }

  /** A restart from the checkpoint, which may be with another cluster. */
  restartAt(cluster: ScriptedCluster): void {
    this.#client = new SimClient(this.#machine, cluster.machines);
  }

  /** The remedy of the manual, for a partition that has lost the records from `offset` on. */
  moveBack(partition: number, offset: number): void {
    const own = this.positions.get(partition)!;
    this.positions = new Map([...this.positions, [partition, Math.min(own, offset)]]);
  }

  /** Rejects where the job would fail. */
  async round(): Promise<void> {
    const { cluster } = this.#client;
    const partitions = (await cluster.route(orders)).partitions.map(({ partition }) => partition);
    const ends = await listOffsets(cluster, { topic: orders, partitions, timestamp: latestTimestamp });
    const starts = await listOffsets(cluster, { topic: orders, partitions, timestamp: earliestTimestamp });
    for (const partition of this.positions.keys())
      if (!ends.has(partition)) this.#onLoss(`partition ${partition} is gone`);
    const values: string[] = [];
    for (const [partition, end] of ends) {
      const start = starts.get(partition)!;
      const position = this.positions.get(partition) ?? 0;
      if (position < start) this.#onLoss(`partition ${partition} starts at ${start}`);
      if (position > end) this.#onLoss(`partition ${partition} ends at ${end}`);
      values.push(...(await this.#read(partition, Math.max(position, start), end)));
    }
    this.values.push(...values);
    this.positions = ends;
  }

  #onLoss(message: string): void {
    if (this.failOnDataLoss) throw new Error(message);
  }

  async #read(partition: number, from: number, end: number): Promise<string[]> {
    const { clock, crc32c, compression } = this.#machine.ports;
    const values: string[] = [];
    let position = from;
    let deadlineMs = clock.monotonic() + this.pollTimeoutMs;
    while (position < end) {
      if (clock.monotonic() > deadlineMs)
        throw new Error(`no record at ${position} of partition ${partition}`);
      for (const batch of splitBatches(await this.#fetch(partition, position), orders, crc32c)) {
        for (const { offset, value } of batch.isControl ? [] : await openBatch(batch, orders, compression))
          if (offset >= position && offset < end) values.push(Buffer.from(value!).toString());
        position = batch.lastOffset + 1;
        deadlineMs = clock.monotonic() + this.pollTimeoutMs;
      }
    }
    return values;
  }

  #fetch(partition: number, offset: number): Promise<Uint8Array> {
    const { cluster } = this.#client;
    return cluster.retry(async () => {
      const route = await cluster.route(orders);
      const { leaderId } = route.partitions[partition]!;
      const positions = new Map([[partition, offset]]);
      const target = { leaderId, route, positions, maxWaitMs: 2_000, readCommitted: false };
      const answer = (await sendFetch(cluster, target))[0]!;
      if (answer.errorCode !== errorCode.NONE) throw new PartitionError(answer.errorCode, orders, partition);
      return answer.records;
    });
  }
}
