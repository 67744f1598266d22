// Checks the names that a request gives to topics: each must be valid, and differ enough from all others.

import { collisionKey, mayCollide, metadataTopicName, topicNameProblem } from '../../metadata/topic-name.ts';
import { isRunning, topicRestoresIn } from '../../metadata/feature-records/topic-restores.ts';
import type { TopicsImage } from '../../metadata/topics.ts';
import { apiError, type ApiError } from '../api-error.ts';
import type { ControllerView } from '../controller-view.ts';

/** Use one instance per request: its names must not collide with each other either. */
export class FreeNames {
  readonly #topics: TopicsImage;
  /** Names that this request has taken, by collision key. */
  readonly #taken = new Map<string, string>();
  /** All names, if the disk ignores case. */
  readonly #byLowerCase: Map<string, string> | undefined;
  /** A running restore reserves its name. Otherwise a waiting producer could create the topic before the restore ends. */
  readonly #restoring: readonly string[];

  constructor({ image, diskIgnoresCase }: ControllerView) {
    const { topics } = image;
    this.#topics = topics;
    if (diskIgnoresCase) {
      const names = [metadataTopicName, ...Array.from(topics.visibleByName.values(), ({ name }) => name)];
      this.#byLowerCase = new Map(names.map((name) => [name.toLowerCase(), name]));
    }
    this.#restoring = topicRestoresIn(image)
      .filter(isRunning)
      .map(({ name }) => name);
    for (const name of this.#restoring) this.take(name);
  }

  errorOf(name: string): ApiError | undefined {
    if (name === metadataTopicName) {
      return apiError('INVALID_REQUEST', `Creation of internal topic ${name} is prohibited.`);
    }
    const problem = topicNameProblem(name);
    if (problem !== undefined) return apiError('INVALID_TOPIC_EXCEPTION', problem);
    if (this.#restoring.includes(name))
      return apiError('TOPIC_ALREADY_EXISTS', `Topic '${name}' is being restored.`);
    const key = collisionKey(name);
    if (this.#topics.visibleByName.has(name) || this.#taken.get(key) === name) {
      return apiError('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`);
    }
    const inOtherCase = this.#byLowerCase?.get(name.toLowerCase());
    if (inOtherCase !== undefined) {
      const message = `Topic '${name}' collides with existing topic: ${inOtherCase}. The disk of the broker ignores case.`;
      return apiError('INVALID_TOPIC_EXCEPTION', message);
    }
    if (!mayCollide(name)) return undefined;
    const other = this.#topics.collisions.get(key)?.[0] ?? this.#taken.get(key);
    if (other === undefined) return undefined;
    return apiError('INVALID_TOPIC_EXCEPTION', `Topic '${name}' collides with existing topic: ${other}`);
  }

  take(name: string): void {
    this.#taken.set(collisionKey(name), name);
    this.#byLowerCase?.set(name.toLowerCase(), name);
  }
}
