// Delays the refusals of a coordinator's budget. Sarama and KafkaJS retry a few times with short pauses, and then fail. A refusal at once
// would use up those retries before expiry or an administrator has made room.
//
// A held request also delays the later ones of its connection, such as heartbeats. So the hold is shorter than any usual session timeout,
// and holds must not add up: a connection that sends refused requests without a pause, such as asynchronous commits, is held only once.

import type { Tasks } from '../../common/flow/tasks.ts';
import type { ClientRequest } from '../budget/client-key.ts';

const refusalHoldMs = 3_000;
/** Clients pause longer before a retry. An earlier request has waited behind the held one. */
const retryPauseMsMin = 80;
/** Held requests count for the budget of requests. Many or large ones would make those of other clients wait. */
const holdsMax = 256;
const contentBytesMax = 4 * 1024;

export class HeldRefusals {
  readonly #tasks: Pick<Tasks, 'sleep'>;
  /** By connection, until the pause after a hold has ended. The function releases the request early. */
  readonly #holds = new Map<object, () => void>();
  readonly #unheld = new WeakSet<object>();

  constructor(tasks: Pick<Tasks, 'sleep'>) {
    this.#tasks = tasks;
  }

  /** Resolves when the refusal may be sent. `contentBytes` estimates the memory of a request that may be large. */
  hold({ connection }: Pick<ClientRequest, 'connection'>, contentBytes: number): Promise<void> {
    const releaseEarlier = this.#holds.get(connection);
    if (releaseEarlier !== undefined) this.#unheld.add(connection);
    releaseEarlier?.();
    const hasRoom = contentBytes <= contentBytesMax && this.#holds.size < holdsMax;
    if (!hasRoom || this.#unheld.has(connection)) return Promise.resolve();
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#holds.set(connection, resolve);
    void this.#tasks.sleep(refusalHoldMs).then(async () => {
      resolve();
      await this.#tasks.sleep(retryPauseMsMin);
      this.#holds.delete(connection);
    });
    return promise;
  }
}
