/**
 * Creates a topic, writes records, reads them and deletes the topic, again and again with the same name. A new topic never has records
 * of an earlier one, and has a record twice only if its producer may have expired before a retry.
 */
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { createTopics, deleteTopics, type TopicResult } from '../../../../client/admin/admin.ts';
import { ApiError, KafkaClientError } from '../../../../client/errors.ts';
import { Violation } from '../../../support/violation.ts';
import type { SimClient } from '../../world/sim-client.ts';
import type { ClientScene } from './client-scene.ts';

export const shortLivedTopic = 'short-lived';
const pauseMs = 300;
const recordsPerLife = 5;

/** False if `found` is not the list of `values`, which a replaced leader may cause. Throws for a copy without an excuse. */
export function hasValues(
  found: readonly string[],
  values: readonly string[],
  mayBeForgotten: boolean,
): boolean {
  const firstCopies = [...new Set(found)];
  if (found.length > firstCopies.length && !mayBeForgotten)
    throw new Violation(`${shortLivedTopic}-0 has records twice: ${found.join(', ')}`);
  return firstCopies.join() === values.join();
}

export class ShortLivedTopic {
  readonly #scene: ClientScene;
  readonly #client: SimClient;
  readonly #producerMs: number;
  /** Number of times that the topic was created, written, read and deleted. */
  lives = 0;
  /** The last step that was not possible, for the message of a failure. */
  problem = '';

  /** `producerMs` is `producer.id.expiration.ms`. */
  constructor(scene: ClientScene, client: SimClient, producerMs: number) {
    this.#scene = scene;
    this.#client = client;
    this.#producerMs = producerMs;
  }

  async run(): Promise<never> {
    const name = shortLivedTopic;
    const { world, calmness } = this.#scene;
    const { cluster } = this.#client;
    const topic = { name, partitions: 2, replicationFactor: -1, configs: new Map<string, string>() };
    const ids = new Set<string>();
    for (;;) {
      await this.#until(async () =>
        isDone(await createTopics(cluster, [topic]), errorCode.TOPIC_ALREADY_EXISTS),
      );
      await this.#until(async () => {
        const { topicId } = await cluster.route(name);
        const isNew = !ids.has(topicId);
        ids.add(topicId);
        return isNew;
      });
      const values = Array.from({ length: recordsPerLife }, (_, index) => `${this.lives}/${index}`);
      const sentAtMs = world.timers.nowMs;
      await this.#client.produce(name, values);
      await this.#until(async () => {
        const found = await this.#client.read(name);
        this.problem = `it has the records ${found.join(', ')}, not ${values.join(', ')}`;
        if (!hasValues(found, values, world.timers.nowMs - sentAtMs >= this.#producerMs)) return false;
        if (found.length > values.length) this.#scene.count('excuse: retry after producer.id.expiration.ms');
        return true;
      });
      await this.#until(async () =>
        isDone(await deleteTopics(cluster, [name]), errorCode.UNKNOWN_TOPIC_OR_PARTITION),
      );
      this.lives++;
      await world.sleep(3 * pauseMs * calmness);
    }
  }

  /** Repeats a step until it returns true. */
  async #until(step: () => Promise<boolean>): Promise<void> {
    for (;;) {
      try {
        if (await step()) return;
      } catch (error) {
        if (!(error instanceof KafkaClientError && (error.retriable || isTooEarly(error)))) throw error;
        this.problem = error.message;
      }
      await this.#scene.world.sleep(pauseMs);
    }
  }
}

/** After a power cut of all brokers, none is active for a moment. */
const isTooEarly = (error: KafkaClientError): boolean =>
  error instanceof ApiError && error.code === errorCode.INVALID_REPLICATION_FACTOR;

/** True if the request has succeeded, now or in an attempt whose response was lost. */
function isDone([result]: readonly TopicResult[], doneBefore: number): boolean {
  const error = result?.error;
  if (error === undefined || error.code === doneBefore) return true;
  throw error;
}
