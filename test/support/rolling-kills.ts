/**
 * Kills the brokers of a cluster in turn with SIGKILL, and starts them again. The next one is killed only when everything is replicated
 * again, so never two are away.
 *
 * After each round, no broker is killed for longer than a session timeout. A client that leaves its group while the coordinator dies does
 * not repeat its LeaveGroup request, so its session must expire. Each new coordinator starts the session again, as in Apache Kafka.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { CaudalCluster } from './caudal-cluster.ts';

/** Time without the killed broker. Alternately, it returns at once, or after others have replaced it as leader and coordinator. */
const awayMs = [0, 3_000] as const;
/** Time with all brokers, between two kills. */
const calmMs = 1_500;
const calmAfterRoundMs = 32_000;

export class RollingKills {
  readonly #cluster: CaudalCluster;
  readonly #ended: Promise<void>;
  readonly #stopped = new AbortController();
  #count = 0;

  constructor(cluster: CaudalCluster) {
    this.#cluster = cluster;
    this.#ended = this.#run();
    // `stop` rejects with the error.
    this.#ended.catch(() => undefined);
  }

  /** Number of kills. */
  get count(): number {
    return this.#count;
  }

  /** Resolves when each broker was killed, and everything is replicated. Rejects if a broker did not come back. */
  stop(): Promise<void> {
    this.#stopped.abort();
    return this.#ended;
  }

  async #run(): Promise<void> {
    const brokers = [...this.#cluster.brokers.values()];
    const { signal } = this.#stopped;
    while (!signal.aborted || this.#count < brokers.length) {
      const broker = brokers[this.#count % brokers.length]!;
      await broker.kill();
      await sleep(awayMs[this.#count % awayMs.length]);
      this.#count++;
      await broker.start();
      await this.#cluster.untilReplicated();
      const isRound = this.#count % brokers.length === 0;
      await sleep(isRound ? calmAfterRoundMs : calmMs, undefined, { signal }).catch(() => undefined);
    }
  }
}
