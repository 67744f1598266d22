// The missing and damaged objects that the readers of one log have found. Each is a problem until its offset is read or deleted.

import type { BucketProblem } from '../../../common/admin-api/bucket-status.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import type { BrokerPorts } from '../../ports.ts';

interface ObjectDamage {
  /** Undefined if no object has the offset. */
  readonly key: string | undefined;
  /** Undefined once another object has supplied the records. */
  problem: BucketProblem | undefined;
}

const damagesMax = 64;

export class ObjectDamages {
  /** Counts the changes. After each, a leader lists its objects again. */
  version = 0;
  readonly #log: PartitionLog;
  readonly #ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  /** By the offset that could not be read. */
  readonly #damages = new Map<number, ObjectDamage>();

  constructor(log: PartitionLog, ports: Pick<BrokerPorts, 'clock' | 'logger'>) {
    this.#log = log;
    this.#ports = ports;
  }

  /** One for each object. */
  get problems(): BucketProblem[] {
    if (this.#damages.size === 0) return [];
    for (const offset of this.#damages.keys())
      if (offset < this.#log.logStartOffset) this.#damages.delete(offset);
    const open = this.#damages
      .values()
      .flatMap(({ key, problem }) => (problem ? [[key, problem] as const] : []));
    return [...new Map(open).values()];
  }

  has(key: string): boolean {
    return this.#damages.values().some((damage) => damage.key === key);
  }

  onFailed(offset: number, key: string | undefined, message: string): void {
    const known = this.#damages.get(offset);
    if (known === undefined ? this.#damages.size >= damagesMax : known.problem !== undefined) return;
    const { clock, logger } = this.#ports;
    this.#damages.set(offset, { key, problem: { reason: 'damaged', message, since: clock.wall() } });
    this.version++;
    logger.error('an object is missing or damaged', { log: this.#log.name, reason: message });
  }

  /** The object `key` has supplied the offsets [from, end). */
  onRead(key: string, from: number, end: number): void {
    for (const [offset, damage] of this.#damages) {
      if (offset < from || offset >= end) continue;
      if (damage.problem !== undefined) this.version++;
      damage.problem = undefined;
      if ((damage.key ?? key) === key) this.#damages.delete(offset);
    }
  }
}
