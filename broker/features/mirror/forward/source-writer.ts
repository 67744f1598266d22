// Sends the forwarded writes of one mirror to the leaders in its source cluster, with acks=all. It never retries: the producer does.
//
// `../rules/forward/stream-order.ts` keeps the order of the writes of one producer to one partition.
//
// A request has one batch for each partition, and Kafka handles the requests of a connection one by one. So the producers are spread over
// several connections to each broker, and each request takes the next write of all streams on its connection.
//
// See `docs/internals/mirror.md#forwarded-writes`.

import type { Cluster } from '../../../../client/cluster.ts';
import type { Connection } from '../../../../client/connection.ts';
import { produceByNameVersionMax } from '../../../../client/produce-request.ts';
import { compressionCodec } from '../../../../common/port/compression.ts';
import { addressOf, type Endpoint } from '../../../../common/port/network.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  produceApi,
  type ProduceRequest,
  produceRequest,
  produceRequestTopicData,
  type ProduceResponse,
  type ProduceResponsePartitionResponse,
} from '../../../../common/protocol/generated/produce.ts';
import { batchCodec } from '../../../../common/protocol/record-batch.ts';
import type { SourcePartition } from '../rules/forward/source-leader.ts';
import { behindFailed, StreamOrder } from '../rules/forward/stream-order.ts';
import {
  failureOfSource,
  maybeStored,
  notStored,
  type WriteFailure,
  type SourceResult,
} from '../rules/forward/write-failures.ts';
import { mirrorWriteLimits as limits } from '../../../limits.ts';
import { sourceProblem } from '../source/source-problem.ts';
import { SourceLeaders } from './source-leaders.ts';

export interface OutgoingWrite extends SourcePartition {
  readonly batch: Uint8Array;
  /** The producer id. For a producer without an id, the id of its connection. */
  readonly writer: number;
  /** False if the source cluster would store this write although the one before it has failed. */
  mayOverlap(): boolean;
  /** Called once, and never before `send` has returned. */
  onResult(result: SourceResult): void;
}

interface WriteStream {
  readonly key: string;
  /** Selects one of the connections to a broker. */
  readonly slot: number;
  readonly queued: OutgoingWrite[];
  readonly order: StreamOrder<Line>;
}

/** One connection to one broker. */
interface Line {
  readonly slot: number;
  readonly endpoint: Endpoint;
  /** A connection stays here after it has closed, until the next write needs the line. */
  link: 'disconnected' | 'connecting' | Connection;
  requestsInFlight: number;
}

interface SentWrite {
  readonly stream: WriteStream;
  readonly write: OutgoingWrite;
}

/** The time for which the source cluster waits for its replicas. It is below the request timeout of the connection. */
const sourceTimeoutMs = 10_000;
const zstdVersion = 7;
/** The connections of this slot carry only lookups. */
const lookupSlot = -1;

const placeOf = (topic: string, partition: number): string => `${topic}/${partition}`;
const streamKeyOf = ({ topic, partition, writer }: OutgoingWrite): string =>
  `${placeOf(topic, partition)}/${writer}`;

export class SourceWriter {
  readonly #open: () => Promise<Cluster>;
  readonly #timers: Pick<Timers, 'atEndOfTurn'>;
  readonly #leaders: SourceLeaders;
  readonly #clusters = new Map<number, Promise<Cluster>>();
  readonly #lines = new Map<string, Line>();
  readonly #streams = new Map<string, WriteStream>();
  /** The streams with queued writes. The one that has waited longest is first. */
  readonly #waiting = new Set<WriteStream>();
  #isFlushDue = false;
  #isClosed = false;

  constructor(open: () => Promise<Cluster>, timers: Pick<Timers, 'atEndOfTurn'>) {
    this.#open = open;
    this.#timers = timers;
    this.#leaders = new SourceLeaders(
      () => this.#clusterOf(lookupSlot),
      () => this.#flushSoon(),
    );
  }

  send(write: OutgoingWrite): void {
    const key = streamKeyOf(write);
    const slot = write.writer % limits.connectionsPerBroker;
    const stream = this.#streams.get(key) ?? {
      key,
      slot,
      queued: [],
      order: new StreamOrder<Line>(),
    };
    this.#streams.set(key, stream);
    stream.queued.push(write);
    this.#waiting.add(stream);
    this.#flushSoon();
  }

  /** Fails a write that is not sent yet, and the writes behind it. Does nothing if the write is sent. */
  cancel(write: OutgoingWrite, failure: WriteFailure): void {
    const stream = this.#streams.get(streamKeyOf(write));
    const position = stream?.queued.indexOf(write) ?? -1;
    if (stream !== undefined && position >= 0) this.#failQueued(stream, failure, position);
  }

  /** All writes fail: those in flight when their connection has closed. */
  close(): void {
    this.#isClosed = true;
    for (const stream of this.#waiting) this.#failQueued(stream, notStored('the connection was closed'));
    for (const opening of this.#clusters.values())
      opening.then(
        (cluster) => cluster.close(),
        () => undefined,
      );
  }

  #clusterOf(slot: number): Promise<Cluster> {
    const known = this.#clusters.get(slot);
    if (known !== undefined) return known;
    const opening = this.#open();
    this.#clusters.set(slot, opening);
    opening.catch(() => this.#clusters.delete(slot));
    return opening;
  }

  #flushSoon(): void {
    if (this.#isFlushDue || this.#waiting.size === 0) return;
    this.#isFlushDue = true;
    this.#timers.atEndOfTurn(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  #flush(): void {
    const ready = new Map<Line, WriteStream[]>();
    const withoutLeader = new Set<string>();
    for (const stream of this.#waiting) {
      const next = stream.queued[0]!;
      const leader = this.#leaders.of(next);
      if (leader.kind === 'missing') {
        withoutLeader.add(next.topic);
        this.#failQueued(stream, notStored(leader.reason));
      } else if (leader.kind === 'known') {
        const line = this.#lineTo(leader.endpoint, stream.slot);
        const streams = ready.get(line) ?? [];
        ready.set(line, streams);
        streams.push(stream);
      }
    }
    for (const topic of withoutLeader) this.#leaders.forget(topic);
    for (const [line, streams] of ready) {
      if (line.link === 'connecting') continue;
      if (line.link !== 'disconnected' && line.link.isOpen) this.#fill(line, line.link, streams);
      else if (line.requestsInFlight === 0) void this.#connect(line, streams);
    }
  }

  #lineTo(endpoint: Endpoint, slot: number): Line {
    const key = `${addressOf(endpoint)}/${slot}`;
    const known = this.#lines.get(key);
    if (known !== undefined) return known;
    const line: Line = { slot, endpoint, link: 'disconnected', requestsInFlight: 0 };
    this.#lines.set(key, line);
    return line;
  }

  async #connect(line: Line, streams: readonly WriteStream[]): Promise<void> {
    line.link = 'connecting';
    try {
      const cluster = await this.#clusterOf(line.slot);
      line.link = await cluster.at(line.endpoint);
    } catch (error) {
      line.link = 'disconnected';
      const failure = notStored(sourceProblem(error).message);
      for (const stream of streams.filter(({ queued }) => queued.length > 0)) {
        this.#leaders.forget(stream.queued[0]!.topic);
        this.#failQueued(stream, failure);
      }
    }
    if (!this.#isClosed) this.#flushSoon();
  }

  /** Sends requests until the line is full, or no stream may send. */
  #fill(line: Line, connection: Connection, streams: readonly WriteStream[]): void {
    const takesZstd = produceVersionOf(connection) >= zstdVersion;
    while (line.requestsInFlight < limits.requestsPerConnection) {
      const sent = new Map<string, SentWrite>();
      let bytes = 0;
      for (const stream of streams) {
        const write = stream.queued[0];
        if (write === undefined || bytes >= limits.requestBytes) continue;
        const place = placeOf(write.topic, write.partition);
        if (sent.has(place) || !stream.order.maySend(line, write)) continue;
        // Kafka 2.0 would close the connection, and with it fail the writes of other producers.
        if (!takesZstd && batchCodec(write.batch, 0) === compressionCodec.zstd) {
          this.#failQueued(stream, failureOfSource(errorCode.UNSUPPORTED_COMPRESSION_TYPE, null));
          continue;
        }
        this.#take(stream, line);
        sent.set(place, { stream, write });
        bytes += write.batch.length;
      }
      if (sent.size === 0) return;
      void this.#request(line, connection, sent);
    }
  }

  #take(stream: WriteStream, line: Line): void {
    stream.queued.shift();
    stream.order.onSent(line);
    this.#waiting.delete(stream);
    if (stream.queued.length > 0) this.#waiting.add(stream);
  }

  async #request(line: Line, connection: Connection, sent: ReadonlyMap<string, SentWrite>): Promise<void> {
    line.requestsInFlight++;
    let results: ReadonlyMap<string, SourceResult> = new Map();
    let problem = 'its response does not have the partition';
    try {
      const options = { versionMax: produceByNameVersionMax };
      results = resultsIn(await connection.request(produceApi, requestOf(sent.values()), options));
    } catch (error) {
      problem = sourceProblem(error).message;
    }
    line.requestsInFlight--;
    for (const [place, one] of sent) this.#settle(one, results.get(place) ?? maybeStored(problem));
    this.#flushSoon();
  }

  #settle({ stream, write }: SentWrite, result: SourceResult): void {
    write.onResult(stream.order.onResult(result));
    if (result.errorCode !== errorCode.NONE) {
      this.#leaders.forget(write.topic);
      this.#failQueued(stream, behindFailed);
    }
    this.#dropIfIdle(stream);
  }

  /** The write at `position` gets the failure. Those behind it get a retriable one. */
  #failQueued(stream: WriteStream, failure: WriteFailure, position = 0): void {
    const failed = stream.queued.splice(position);
    if (stream.queued.length === 0) this.#waiting.delete(stream);
    this.#dropIfIdle(stream);
    for (const [index, write] of failed.entries()) write.onResult(index === 0 ? failure : behindFailed);
  }

  #dropIfIdle(stream: WriteStream): void {
    if (stream.order.isIdle && stream.queued.length === 0) this.#streams.delete(stream.key);
  }
}

/** -1 if the broker does not serve Produce. */
const produceVersionOf = ({ served }: Connection): number => served.get(produceApi.key)?.max ?? -1;

function requestOf(sent: Iterable<SentWrite>): ProduceRequest {
  const byTopic = Map.groupBy(sent, ({ write }) => write.topic);
  const topicData = Array.from(byTopic, ([name, own]) =>
    produceRequestTopicData({
      name,
      partitionData: own.map(({ write }) => ({ index: write.partition, records: write.batch })),
    }),
  );
  return produceRequest({ transactionalId: null, acks: -1, timeoutMs: sourceTimeoutMs, topicData });
}

function resultsIn({ responses }: ProduceResponse): Map<string, SourceResult> {
  const results = new Map<string, SourceResult>();
  for (const { name, partitionResponses } of responses)
    for (const answer of partitionResponses) results.set(placeOf(name, answer.index), resultOf(answer));
  return results;
}

function resultOf(answer: ProduceResponsePartitionResponse): SourceResult {
  const { baseOffset, logAppendTimeMs, errorMessage, recordErrors } = answer;
  if (answer.errorCode === errorCode.NONE) return { errorCode: errorCode.NONE, baseOffset, logAppendTimeMs };
  return failureOfSource(answer.errorCode, recordErrors[0]?.batchIndexErrorMessage ?? errorMessage);
}
