/**
 * Writes the numbers 0, 1, 2, … to one partition, idempotently and with acks=all, and notes how long each took.
 *
 * It uses the leader of the newest metadata, so its waits are those of the cluster and not the back-off of a client. Like a real client,
 * it waits 30 s for an answer. It gives up earlier only on a former leader that is fenced or frozen, which cannot answer.
 */
import { isPeerFailure, PeerConnection, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { Violation } from '../../support/violation.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { produceOf } from '../../support/wire/requests.ts';
import { offsetOrError } from '../../support/wire/responses.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import { orders, type SickCluster } from './sick-cluster.ts';

export interface TimedWrite {
  readonly sentMs: number;
  /** Infinity while the write waits. */
  acknowledgedMs: number;
}

const retryMs = 100;
const timeoutMs = 30_000;
/** An application must send a record again after INVALID_TIMESTAMP. Its client does that after the other errors. */
const passing =
  /^(no response|NOT_LEADER_OR_FOLLOWER|NOT_ENOUGH_REPLICAS.*|REQUEST_TIMED_OUT|KAFKA_STORAGE_ERROR|INVALID_TIMESTAMP)$/;

export class TimedWriter {
  readonly partition: number;
  /** By offset. */
  readonly writes: TimedWrite[] = [];
  pauseMs: number;
  keyBytes = 100;
  isFinishing = false;
  readonly #cluster: SickCluster;
  readonly #ports: PeerPorts;
  #link: { readonly id: number; readonly connection: PeerConnection } | undefined;

  constructor(cluster: SickCluster, partition: number, pauseMs: number) {
    this.#cluster = cluster;
    this.#ports = cluster.newMachine().ports;
    this.partition = partition;
    this.pauseMs = pauseMs;
    cluster.world.watch(this.#run());
  }

  get isWaiting(): boolean {
    return this.writes.at(-1)?.acknowledgedMs === Infinity;
  }

  get #leader(): number {
    return this.#cluster.partitions[this.partition]!.leader;
  }

  async #run(): Promise<void> {
    const { world } = this.#cluster;
    const prng = world.prng.fork();
    while (!this.isFinishing) {
      const write = { sentMs: world.timers.nowMs, acknowledgedMs: Infinity };
      const sequence = this.writes.push(write) - 1;
      const content = { key: Buffer.alloc(this.keyBytes), timestamp: simEpochMs + Math.floor(write.sentMs) };
      const producer = { producerId: 999_000 + this.partition, producerEpoch: 0, baseSequence: sequence };
      const batch = batchOf([record(String(sequence), content)], producer);
      for (let result = await this.#send(batch); result !== sequence; result = await this.#send(batch)) {
        if (!passing.test(String(result)))
          throw new Violation(`record ${sequence} of partition ${this.partition} is answered with ${result}`);
        await world.sleep(retryMs);
      }
      write.acknowledgedMs = world.timers.nowMs;
      await world.sleep(this.pauseMs * (0.5 + prng.unit()));
    }
  }

  /** Returns the offset, or the name of the error. */
  async #send(batch: Uint8Array): Promise<number | string> {
    const cluster = this.#cluster;
    const id = this.#leader;
    if (id < 0) return 'no response';
    const watch = (): void => {
      const isSilent = cluster.isFenced(id) || cluster.server(id).machine.isFrozen;
      if (this.#leader !== id && isSilent) this.#link?.connection.close();
      timer = this.#ports.timers.after(retryMs, watch);
    };
    let timer = this.#ports.timers.after(retryMs, watch);
    try {
      const request = produceOf(orders, batch, { partition: this.partition, timeoutMs });
      const connection = await this.#connectionTo(id);
      const { responses } = await connection.ask(produceApi, request, timeoutMs, 12);
      return offsetOrError(responses[0]!.partitionResponses[0]!);
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      return 'no response';
    } finally {
      timer.cancel();
    }
  }

  async #connectionTo(id: number): Promise<PeerConnection> {
    if (this.#link?.id === id && this.#link.connection.isOpen) return this.#link.connection;
    this.#link?.connection.close();
    const target = { host: this.#cluster.server(id).machine.address, port: brokerPort, timeoutMs: retryMs };
    const connection = await PeerConnection.open(this.#ports, target, 'writer');
    this.#link = { id, connection };
    return connection;
  }
}
