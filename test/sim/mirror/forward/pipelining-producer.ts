/**
 * A producer with five requests in flight, which writes `NAME-0`, `NAME-1`, … to one partition. After a retriable error, it waits for
 * the other responses, and begins again at its oldest unacknowledged record, as librdkafka does. Any other error fails the story.
 */
import assert from 'node:assert/strict';
import { isPeerFailure, PeerConnection, type PeerPorts } from '../../../../common/peer/peer-connection.ts';
import { produceApi } from '../../../../common/protocol/generated/produce.ts';
import { batchOf, record } from '../../../support/wire/batch.ts';
import { produceOf } from '../../../support/wire/requests.ts';
import { offsetOrError } from '../../../support/wire/responses.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { brokerPort } from '../../world/sim-broker.ts';
import type { MirrorSide } from '../mirror-side.ts';

export interface PipeliningOptions {
  /** -1: the producer is not idempotent. */
  readonly producerId: number;
  /** The last number of its address, from 10 on. */
  readonly host: number;
  readonly partition?: number;
  readonly pauseMs?: number;
}

const inFlightMax = 5;
const retryMs = 100;
const timeoutMs = 10_000;
const retriable = /^(no response|NOT_LEADER_OR_FOLLOWER|NOT_ENOUGH_REPLICAS.*|REQUEST_TIMED_OUT)$/;

export class PipeliningProducer {
  readonly name: string;
  readonly partition: number;
  /** The acknowledged offset of each record, by its sequence number. */
  readonly offsets: number[] = [];
  readonly errors: string[] = [];
  readonly #side: MirrorSide;
  readonly #options: PipeliningOptions;
  readonly #ports: PeerPorts;
  readonly #running: Promise<void>;
  /** The number of records that were sent at least once. */
  #begun = 0;
  #isFinishing = false;

  constructor(side: MirrorSide, options: PipeliningOptions) {
    this.name = `p${options.host}`;
    this.partition = options.partition ?? 0;
    this.#side = side;
    this.#options = options;
    this.#ports = side.newMachine(options.host).ports;
    this.#running = this.#run();
    side.world.watch(this.#running);
  }

  /** Resolves when records are acknowledged that were sent after the call. */
  progress(): Promise<void> {
    const wanted = this.#begun + inFlightMax;
    return this.#side.eventually('the producer makes progress', () => this.offsets.length >= wanted, 120_000);
  }

  /** Resolves when each record that was sent is acknowledged. */
  finish(): Promise<void> {
    this.#isFinishing = true;
    return this.#running;
  }

  get #hasWork(): boolean {
    return !this.#isFinishing || this.offsets.length < this.#begun;
  }

  async #run(): Promise<void> {
    const side = this.#side;
    let open: { readonly leader: number; readonly connection: PeerConnection } | undefined;
    while (this.#hasWork) {
      const leader = side.brokers.size === 0 ? -1 : side.partitions()[this.partition]!.leader;
      if (open?.leader !== leader || !open.connection.isOpen) {
        open?.connection.close();
        const connection = await this.#connect(leader);
        open = connection && { leader, connection };
      }
      if (open !== undefined) await this.#writeUntilError(open.connection);
      await side.world.sleep(retryMs);
    }
  }

  async #connect(leader: number): Promise<PeerConnection | undefined> {
    if (leader < 0) return undefined;
    const target = { host: this.#side.machine(leader).address, port: brokerPort, timeoutMs: 1_000 };
    return PeerConnection.open(this.#ports, target, this.name).catch(unlessPeerFailure);
  }

  async #writeUntilError(connection: PeerConnection): Promise<void> {
    const pending: Promise<number | string>[] = [];
    let next = this.offsets.length;
    let hasFailed = false;
    while (pending.length > 0 || (this.#hasWork && !hasFailed)) {
      const maySend = !hasFailed && (next < this.#begun || !this.#isFinishing);
      if (maySend && pending.length < inFlightMax) {
        pending.push(this.#write(connection, next++));
        this.#begun = Math.max(this.#begun, next);
        await this.#side.world.sleep(this.#options.pauseMs ?? 20);
        continue;
      }
      const result = await pending.shift();
      if (typeof result === 'string') {
        assert.match(result, retriable, `${this.name} gets only errors that it can retry`);
        this.errors.push(result);
        hasFailed = true;
      } else if (result !== undefined && !hasFailed) this.offsets.push(result);
    }
  }

  async #write(connection: PeerConnection, sequence: number): Promise<number | string> {
    const { producerId } = this.#options;
    const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence: sequence };
    const timestamp = this.#side.machine(1).clock.wall();
    const records = batchOf([record(`${this.name}-${sequence}`, { timestamp })], producer);
    const request = produceOf(orders, records, { partition: this.partition, timeoutMs });
    const response = await connection.ask(produceApi, request, 2 * timeoutMs, 9).catch(unlessPeerFailure);
    const answer = response?.responses[0]!.partitionResponses[0];
    return answer === undefined ? 'no response' : offsetOrError(answer);
  }
}

function unlessPeerFailure(error: unknown): undefined {
  if (!isPeerFailure(error)) throw error;
  return undefined;
}
