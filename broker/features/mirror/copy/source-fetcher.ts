// Fetches for all partitions of one mirror that one source broker leads, as a consumer with read_uncommitted.
//
// One fetch is in flight. The next one is sent when the records are in memory, so it overlaps with their write to the disk. A fetcher uses
// one connection in its life. After an error, its partitions get another fetcher, and check the source partition again.

import { lastFoldsAt } from '../../../../client/admin/folds.ts';
import type { Cluster } from '../../../../client/cluster.ts';
import type { Connection } from '../../../../client/connection.ts';
import { ApiError } from '../../../../client/errors.ts';
import { FetchLimits } from '../../../../client/fetch-limits.ts';
import { fetchByNameVersionMax } from '../../../../client/fetch-request.ts';
import type { Chunk } from '../../../../common/base/chunk.ts';
import type { Endpoint } from '../../../../common/port/network.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { describeMirrorsApi } from '../../../../common/protocol/generated/describe-mirrors.ts';
import {
  fetchApi,
  fetchRequest,
  type FetchResponse,
  type FetchResponsePartition,
} from '../../../../common/protocol/generated/fetch.ts';
import { recordBytesLength, wholeRecordBytes } from '../../../../common/protocol/writer.ts';
import type { CopyRate } from '../rules/copy/copy-rate.ts';
import { FetchPace, localWaitMs } from '../rules/copy/fetch-pace.ts';
import { type SessionEntry, type SourcePlace, SourceSession } from '../rules/copy/source-session.ts';
import { UnservedPartitions, unservedProblem } from '../rules/copy/unserved-partitions.ts';
import { sourceProblem } from '../source/source-problem.ts';
import type { CopyContext } from './copy-context.ts';
import type { PartitionCopy } from './partition-copy.ts';
import { SourceQuestions } from './source-questions.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import {
  copyFetchFields,
  foldStampOf,
  type LayoutVersion,
} from '../../../../common/protocol/mirror/copy-fetch.ts';
import type { LayoutWatch } from '../rules/copy/layout-watch.ts';
import { describeFoldsApi } from '../../../../common/protocol/generated/describe-folds.ts';

/** The connections of one mirror. */
export interface SourceClusters {
  /** Only for fetchers. Its responses are in pooled memory, which the log can keep without a copy. */
  readonly fetching: Cluster;
  readonly asking: Cluster;
}

export interface FetcherOptions {
  readonly context: CopyContext;
  readonly clusters: SourceClusters;
  readonly endpoint: Endpoint;
  readonly rate: CopyRate;
  /** A partition has left this fetcher. */
  readonly onDetached: () => void;
}

interface FetchedRound {
  readonly response: FetchResponse;
  readonly chunk: Chunk | undefined;
  readonly maxBytes: number;
  readonly askedAt: number;
  readonly wanted: ReadonlyMap<SourcePlace, number>;
}

const partitionBytesMax = 2 << 20;
const requestTimeoutMs = 30_000;
const diskWaitMs = 2;

const sessionErrors: ReadonlySet<number> = new Set([
  errorCode.FETCH_SESSION_ID_NOT_FOUND,
  errorCode.INVALID_FETCH_SESSION_EPOCH,
  errorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);

const partitionsOf = ({ responses }: FetchResponse): FetchResponse['responses'][number]['partitions'] =>
  responses.flatMap(({ partitions }) => partitions);

type SessionAnswers = ReadonlyMap<SessionEntry, FetchResponsePartition>;

const lacksRecords = ([{ fetchOffset }, answer]: readonly [SessionEntry, FetchResponsePartition]): boolean =>
  answer.errorCode === errorCode.NONE &&
  fetchOffset < answer.highWatermark &&
  recordBytesLength(answer.records) === 0;

/** Asks the broker that has sent the answers, because another one may not know the fold yet. Rejects with a KafkaClientError. */
async function askForLayouts(
  connection: Connection,
  watches: readonly LayoutWatch[],
): Promise<ReadonlyMap<string, LayoutVersion>> {
  const names = [...new Set(watches.map(({ topicName }) => topicName))];
  const folds = await lastFoldsAt(connection, names);
  return new Map(names.map((name) => [name, { foldStamp: foldStampOf(folds.get(name)), barrierMs: 0 }]));
}

export class SourceFetcher {
  readonly #options: FetcherOptions;
  readonly #questions: SourceQuestions;
  readonly #session = new SourceSession(partitionBytesMax);
  /** A partition that has got records moves to the end. So each one is the first of a fetch in its turn. */
  readonly #copies = new Map<SourcePlace, PartitionCopy>();
  readonly #tasks: Tasks;
  /** Ends the wait of `#untilWoken`. */
  #wake: (() => void) | undefined;
  readonly #limits = new FetchLimits();
  readonly #unserved = new UnservedPartitions();
  readonly #pace = new FetchPace();
  /** The time at which the fetch in flight was sent. */
  #pendingSince: number | undefined;
  #isCaudal = false;

  constructor(options: FetcherOptions) {
    this.#options = options;
    this.#questions = new SourceQuestions(options.clusters.asking, options.endpoint);
    this.#tasks = options.context.tasks.child('fetcher');
    this.#tasks.run(() => this.#run());
  }

  get hasEnded(): boolean {
    return this.#tasks.isStopped;
  }

  get #now(): number {
    return this.#options.context.ports.clock.monotonic();
  }

  add(copy: PartitionCopy, place: SourcePlace): void {
    copy.attach({
      place,
      questions: this.#questions,
      usesTopicId: () => this.#session.usesIds,
      isCaudal: () => this.#isCaudal,
      pendingSince: () => this.#pendingSince,
      wake: () => this.#wake?.(),
      onDetached: () => {
        this.#copies.delete(place);
        this.#options.onDetached();
      },
    });
    this.#copies.set(place, copy);
    this.#wake?.();
  }

  /** The caller closes the connections. */
  close(): void {
    this.#tasks.cancel();
    for (const copy of this.#copies.values()) copy.detach();
  }

  async #run(): Promise<void> {
    const { clusters, endpoint } = this.#options;
    let connection: Connection | undefined;
    try {
      connection = await clusters.fetching.at(endpoint);
      this.#isCaudal = connection.serves(describeMirrorsApi);
      while (!this.#tasks.isStopped) await this.#fetchOnce(connection);
    } catch (error) {
      const problem = sourceProblem(error);
      this.#tasks.cancel();
      connection?.close();
      for (const copy of this.#copies.values()) copy.retry(problem);
    }
  }

  async #untilWoken(ms: number): Promise<void> {
    await this.#tasks.withTimeout(new Promise<void>((resolve) => (this.#wake = resolve)), ms);
  }

  /** Returns the fetch offsets of the partitions that can take records now. */
  #wanted(): Map<SourcePlace, number> {
    const now = this.#now;
    const wanted = new Map<SourcePlace, number>();
    for (const [place, copy] of this.#copies) {
      const offset = copy.layout.mayFetch(now) ? copy.nextFetch(now) : undefined;
      if (offset !== undefined) wanted.set(place, offset);
    }
    return wanted;
  }

  async #fetchOnce(connection: Connection): Promise<void> {
    const { context, rate } = this.#options;
    const { load } = context;
    if (this.#copies.size === 0) return this.#untilWoken(Infinity);
    const pauseMs = load.isDiskBehind ? diskWaitMs : rate.waitMs(this.#now);
    if (pauseMs > 0) return void (await this.#tasks.sleep(pauseMs));
    if (load.areFollowersBehind) await this.#untilWoken(localWaitMs);
    let wanted = this.#wanted();
    // Some partitions are left out, and the others have nothing to fetch. The source would answer at once, so the fetcher waits itself.
    if (wanted.size < this.#copies.size && !this.#hasBacklog(wanted)) {
      await this.#untilWoken(localWaitMs);
      wanted = this.#wanted();
    }
    if (wanted.size === 0) return;
    load.runningFetches++;
    try {
      const round = await this.#request(connection, wanted);
      const receivedBytes = await this.#handle(connection, round).finally(() => round.chunk?.release());
      await this.#pauseAfter(round, receivedBytes);
    } finally {
      load.runningFetches--;
    }
  }

  #hasBacklog(wanted: ReadonlyMap<SourcePlace, number>): boolean {
    return wanted.keys().some((place) => this.#copies.get(place)?.hasBacklog === true);
  }

  /** Returns 0 unless the source broker needs a long time for records that it has. */
  #slowReadMs(wanted: ReadonlyMap<SourcePlace, number>): number {
    const { waitMs } = this.#limits;
    if (waitMs === 0) return 0;
    const isBehind = ([place, offset]: readonly [SourcePlace, number]): boolean =>
      offset < (this.#copies.get(place)?.progress.sourceEnd ?? 0);
    return wanted.entries().some(isBehind) ? waitMs : 0;
  }

  async #request(connection: Connection, wanted: ReadonlyMap<SourcePlace, number>): Promise<FetchedRound> {
    const { context, rate } = this.#options;
    const sessionFields = this.#session.next(wanted, connection.version(fetchApi) > fetchByNameVersionMax);
    const roomBytes = this.#pace.maxBytes(context.load);
    const maxBytes = Math.min(roomBytes, rate.responseBytesMax, this.#limits.bytesMax);
    const hasAllPartitions = wanted.size >= this.#copies.size;
    const waitMs = this.#pace.waitMs(hasAllPartitions, this.#slowReadMs(wanted), this.#now);
    const request = fetchRequest({
      ...sessionFields,
      maxWaitMs: waitMs,
      minBytes: 1,
      maxBytes,
      ...copyFetchFields(),
    });
    const askedAt = this.#now;
    let chunk: Chunk | undefined;
    this.#pendingSince = askedAt;
    const response = await connection.request(fetchApi, request, {
      timeoutMs: requestTimeoutMs,
      ...(!this.#session.usesIds && { versionMax: fetchByNameVersionMax }),
      onRead: (read, owner) => {
        chunk = owner;
        // The session keeps the tags of an answer for longer than its memory.
        for (const { unknownTags = [] } of partitionsOf(read))
          for (const [at, { tag, bytes }] of unknownTags.entries())
            unknownTags[at] = { tag, bytes: new Uint8Array(bytes) };
        if (owner !== undefined) return owner.retain();
        // A small response is in the receive buffer that all connections share.
        for (const answer of partitionsOf(read))
          answer.records &&= new Uint8Array(wholeRecordBytes(answer.records));
      },
    });
    this.#pendingSince = undefined;
    if (hasAllPartitions) this.#pace.onAllFetched(this.#now);
    return { response, chunk, maxBytes, askedAt, wanted };
  }

  /** Gives each partition its answer. Returns the size of the records in the response. */
  async #handle(connection: Connection, round: FetchedRound): Promise<number> {
    const { response, chunk, maxBytes, askedAt } = round;
    const { rate, clusters, endpoint } = this.#options;
    const answeredAt = this.#now;
    const wasIncremental = this.#session.isIncremental;
    const answers = this.#session.onResponse(response);
    const code = response.errorCode;
    if (code !== errorCode.NONE && !(wasIncremental && sessionErrors.has(code)))
      throw new ApiError(code, 'a fetch');
    let receivedBytes = 0;
    for (const { records } of answers.values()) receivedBytes += recordBytesLength(records);
    const hadRoom = receivedBytes < maxBytes / 2;
    // These answers move the start of a compacted partition, and do not say whether a fold has caused that. The source is asked.
    const unexplained: LayoutWatch[] = [];
    for (const [{ place }, partition] of answers) {
      const layout = this.#copies.get(place)?.layout;
      if (layout?.isUnexplained(partition) === true) unexplained.push(layout);
    }
    const mayHaveFolded = unexplained.length > 0 && connection.serves(describeFoldsApi);
    // The connection of the fetches has pooled memory, in which the bytes of a fold would not stay.
    const layouts = mayHaveFolded
      ? await askForLayouts(await clusters.asking.at(endpoint), unexplained)
      : undefined;
    for (const [{ place, fetchOffset }, partition] of answers) {
      const copy = this.#copies.get(place);
      if (copy?.layout.admits(partition, layouts?.get(place.topic), answeredAt) !== true) continue;
      const bytesBefore = copy.writer.appendedBytes;
      const endBefore = copy.writer.end;
      const work = copy.onAnswer({ fetchOffset, partition, chunk, hadRoom, askedAt, answeredAt });
      if (work === undefined) continue;
      await work;
      // A batch that is only compared does not count. Otherwise a low rate could cause one check after another.
      rate.onCopied(copy.writer.appendedBytes - bytesBefore, this.#now);
      if (copy.writer.end > endBefore && this.#copies.delete(place)) this.#copies.set(place, copy);
    }
    this.#adapt(round, answers, receivedBytes);
    return receivedBytes;
  }

  /** Adapts the limits, and reports the partitions without an answer. It comes last, because an answer clears the problem of its copy. */
  #adapt({ response, maxBytes, wanted }: FetchedRound, answers: SessionAnswers, receivedBytes: number): void {
    const result = this.#limits.onResponse({
      askedBytes: maxBytes,
      receivedBytes,
      throttleTimeMs: response.throttleTimeMs,
      lacksRecords: receivedBytes < maxBytes / 2 && answers.entries().some(lacksRecords),
    });
    const isThrottled = result === 'throttled';
    let unserved: SourcePlace[] = [];
    if (isThrottled || answers.size < wanted.size) {
      const served = new Set(isThrottled ? [] : answers.keys().map(({ place }) => place));
      unserved = [...wanted.keys()].filter((place) => !served.has(place));
    }
    const now = this.#now;
    for (const place of this.#unserved.onFetch(unserved, now))
      this.#copies.get(place)?.problems.note(unservedProblem(isThrottled), now);
  }

  async #pauseAfter({ wanted, response, askedAt }: FetchedRound, receivedBytes: number): Promise<void> {
    const finished = {
      partitions: wanted.size,
      hasAllPartitions: wanted.size >= this.#copies.size,
      receivedBytes,
      throttleTimeMs: response.throttleTimeMs,
      tookMs: this.#now - askedAt,
    };
    const pauseMs = this.#pace.onFinished(finished, () => this.#hasBacklog(wanted));
    if (pauseMs > 0) await this.#tasks.sleep(pauseMs);
  }
}
