/**
 * Writes the numbers 0, 1, 2, … to each partition of an empty topic, idempotently and with acks=all. It always uses the leader of the
 * newest metadata, so its waits are those of the cluster and not the back-off of a client.
 */
import assert from 'node:assert/strict';
import type { ScenarioClient } from './scenario-client.ts';
import type { ScriptedCluster } from './scripted-cluster.ts';

const retryMs = 10;
const timeoutMs = 500;
const retriable = /^(no response|NOT_LEADER_OR_FOLLOWER|NOT_ENOUGH_REPLICAS.*|REQUEST_TIMED_OUT)$/;

export class SteadyWriter {
  readonly #cluster: ScriptedCluster;
  readonly #client: ScenarioClient;
  /** Number of acknowledged records, by partition. */
  readonly #counts: number[];
  readonly #writing: Promise<unknown>;
  #longestWaitMs = 0;
  #isFinishing = false;

  constructor(cluster: ScriptedCluster, client: ScenarioClient, pauseMs = 50) {
    this.#cluster = cluster;
    this.#client = client;
    this.#counts = cluster.partitions().map(() => 0);
    this.#writing = Promise.all(this.#counts.map((_, partition) => this.#run(partition, pauseMs)));
    cluster.world.watch(this.#writing);
  }

  /** Resolves when each partition has acknowledged a record that was sent after the call. */
  progress(): Promise<void> {
    const before = [...this.#counts];
    return this.#cluster.until(() =>
      this.#counts.every((count, partition) => count > before[partition]! + 1),
    );
  }

  /** Asserts that the leaders have each record once and in order, and that none has waited longer for its acknowledgement. */
  async assertComplete(waitMsMax: number = Infinity): Promise<void> {
    await this.progress();
    this.#isFinishing = true;
    await this.#writing;
    for (const [partition, { leader }] of this.#cluster.partitions().entries()) {
      const expected = Array.from({ length: this.#counts[partition]! }, (_, number) => String(number));
      assert.deepEqual(await this.#cluster.values(leader, partition), expected);
    }
    assert.ok(this.#longestWaitMs <= waitMsMax, `a record has waited for ${this.#longestWaitMs} ms`);
  }

  async #run(partition: number, pauseMs: number): Promise<void> {
    const cluster = this.#cluster;
    for (let sequence = 0; !this.#isFinishing; sequence++) {
      const beganMs = cluster.nowMs;
      while (!(await this.#isWritten(partition, sequence))) await cluster.world.sleep(retryMs);
      this.#counts[partition] = sequence + 1;
      this.#longestWaitMs = Math.max(this.#longestWaitMs, cluster.nowMs - beganMs);
      await cluster.world.sleep(pauseMs);
    }
  }

  async #isWritten(partition: number, sequence: number): Promise<boolean> {
    const leader = this.#cluster.brokers.size === 0 ? -1 : this.#cluster.partitions()[partition]!.leader;
    if (leader < 0) return false;
    const result = await this.#client.write(leader, String(sequence), { partition, sequence, timeoutMs });
    if (retriable.test(String(result))) return false;
    assert.equal(result, sequence);
    return true;
  }
}
