/**
 * Combines questions about single partitions into one request per leader. So the code for one partition can be sequential, and thousands
 * of partitions still need few round trips.
 *
 * Invariants:
 * - Each leader has at most one request of this queue in flight. Questions that arrive meanwhile go into the next one.
 * - A question is retried until the retry timeout of the cluster. A leader that has failed for that long fails later questions quickly.
 * - The caller has at most one open question per partition.
 */
import { sleep } from '../../../common/port/timers.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../../common/protocol/generated/metadata.ts';
import type { Cluster } from '../../cluster.ts';
import type { Connection } from '../../connection.ts';
import { KafkaClientError, PartitionError } from '../../errors.ts';
import { retryPauseMs } from '../../retry.ts';

export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/** `no-room` means that the response served other partitions instead. The question is sent again at once. */
export type LeaderAnswer<A> = A | KafkaClientError | 'no-room';

/** Sends one request, and returns the answers in the order of the questions. */
export type LeaderRequest<Q, A> = (
  connection: Connection,
  questions: readonly Q[],
) => Promise<LeaderAnswer<A>[]>;

const questionsPerRequest = 2_000;
/** Attempts that a question gets in any case. They let it find the successor of a dead leader. */
const attemptsMin = 2;

/** The leaders of one cluster, as its latest metadata named them. */
export class PartitionLeaders {
  readonly cluster: Cluster;
  /** By broker id, the time of the first failure since its last success. The id -1 stands for partitions without a leader. */
  readonly failingSinceMs: Map<number, number> = new Map();
  readonly #byTopic = new Map<string, Map<number, number>>();
  #refreshing: Promise<void> | undefined;

  constructor(cluster: Cluster, topics: readonly MetadataResponseTopic[]) {
    this.cluster = cluster;
    this.#learn(topics);
  }

  /** Returns -1 if the partition has no leader. */
  of({ topic, partition }: PartitionName): number {
    return this.#byTopic.get(topic)?.get(partition) ?? -1;
  }

  /** Concurrent callers share one request. After a failure, the known leaders stay. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.cluster
      .metadata([...this.#byTopic.keys()])
      .then(
        ({ topics }) => this.#learn(topics),
        (error: unknown) => {
          if (!(error instanceof KafkaClientError)) throw error;
        },
      )
      .finally(() => (this.#refreshing = undefined));
    return this.#refreshing;
  }

  #learn(topics: readonly MetadataResponseTopic[]): void {
    for (const { name, partitions } of topics)
      this.#byTopic.set(name ?? '', new Map(partitions.map((one) => [one.partitionIndex, one.leaderId])));
  }
}

interface QueuedQuestion<Q, A> {
  readonly question: Q;
  readonly resolve: (answer: A | KafkaClientError) => void;
  readonly reject: (error: unknown) => void;
}

export class LeaderQueue<Q extends PartitionName, A> {
  readonly #leaders: PartitionLeaders;
  readonly #request: LeaderRequest<Q, A>;
  /** A leader has an entry while `#serve` runs for it. */
  readonly #queues = new Map<number, QueuedQuestion<Q, A>[]>();

  constructor(leaders: PartitionLeaders, request: LeaderRequest<Q, A>) {
    this.#leaders = leaders;
    this.#request = request;
  }

  /** Rejects with a KafkaClientError. */
  async ask(question: Q): Promise<A> {
    const { cluster, failingSinceMs } = this.#leaders;
    const { clock, timers } = cluster.ports;
    let firstFailure: { readonly leaderId: number; readonly atMs: number } | undefined;
    for (let attempt = 1; ; attempt++) {
      const leaderId = this.#leaders.of(question);
      const answer = await this.#askOnce(leaderId, question);
      if (!(answer instanceof KafkaClientError)) {
        failingSinceMs.delete(leaderId);
        if (firstFailure !== undefined) failingSinceMs.delete(firstFailure.leaderId);
        return answer;
      }
      if (!answer.retriable) throw answer;
      const nowMs = clock.monotonic();
      firstFailure ??= { leaderId, atMs: nowMs };
      if (!failingSinceMs.has(leaderId)) failingSinceMs.set(leaderId, nowMs);
      const sinceMs = Math.min(firstFailure.atMs, failingSinceMs.get(leaderId)!);
      if (attempt >= attemptsMin && nowMs - sinceMs >= cluster.retryTimeoutMs) throw answer;
      await sleep(timers, retryPauseMs(attempt));
      await this.#leaders.refresh();
    }
  }

  #askOnce(leaderId: number, question: Q): Promise<A | KafkaClientError> {
    const { topic, partition } = question;
    if (leaderId < 0)
      return Promise.resolve(new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, partition));
    return new Promise((resolve, reject) => {
      const queue = this.#queues.get(leaderId);
      if (queue !== undefined) {
        queue.push({ question, resolve, reject });
        return;
      }
      this.#queues.set(leaderId, [{ question, resolve, reject }]);
      void this.#serve(leaderId);
    });
  }

  async #serve(leaderId: number): Promise<void> {
    const queue = this.#queues.get(leaderId)!;
    while (queue.length > 0) {
      let sent: QueuedQuestion<Q, A>[] | undefined;
      try {
        const connection = await this.#leaders.cluster.node(leaderId);
        sent = queue.splice(0, questionsPerRequest);
        const answers = await this.#request(
          connection,
          sent.map(({ question }) => question),
        );
        // These questions go first, because a broker always has room for the first partition of a request.
        queue.unshift(...sent.filter((_, at) => answers[at] === 'no-room'));
        for (const [at, answer] of answers.entries()) if (answer !== 'no-room') sent[at]!.resolve(answer);
      } catch (error) {
        for (const { resolve, reject } of sent ?? queue.splice(0)) {
          if (error instanceof KafkaClientError) resolve(error);
          else reject(error);
        }
      }
    }
    this.#queues.delete(leaderId);
  }
}
