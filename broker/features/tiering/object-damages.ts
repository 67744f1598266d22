// Remembers the missing and damaged objects that the readers of one log have found. Each is reported as a problem until
// a read of its offset succeeds, or the log start offset passes it. The downloads may have been damaged, and not the object. So the leader
// also reads it again, at growing intervals.

import type { BucketProblem } from '../../../common/admin-api/bucket-status.ts';
import type { RemoteObject } from '../bucket/rules/object-key.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import type { BrokerPorts } from '../../ports.ts';

interface ObjectDamage {
  /** Undefined if no object has the offset. */
  readonly key: string | undefined;
  /** Undefined once another object has supplied the records. */
  problem: BucketProblem | undefined;
  /** Monotonic times. */
  readonly foundAt: number;
  recheckAt: number;
}

const damagesMax = 64;

export class ObjectDamages {
  /** Rises with each change. The leader lists its objects again when it sees a new value. */
  version = 0;
  readonly #log: PartitionLog;
  readonly #ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  /** The key is the offset that could not be read. */
  readonly #damages = new Map<number, ObjectDamage>();

  constructor(log: PartitionLog, ports: Pick<BrokerPorts, 'clock' | 'logger'>) {
    this.#log = log;
    this.#ports = ports;
  }

  /** The open problems, one for each object. This also forgets the damages below the log start offset. */
  get problems(): BucketProblem[] {
    if (this.#damages.size === 0) return [];
    for (const offset of this.#damages.keys())
      if (offset < this.#log.logStartOffset) this.#damages.delete(offset);
    const open = this.#damages
      .values()
      .flatMap(({ key, problem }) => (problem ? [[key, problem] as const] : []));
    return [...new Map(open).values()];
  }

  /** True if a read of this object has failed. Readers then prefer another object with the same offsets. */
  has(key: string): boolean {
    return this.#damages.values().some((damage) => damage.key === key);
  }

  /** Reports that `offset` could not be read from the object `key`, or that no object has it. */
  onFailed(offset: number, key: string | undefined, message: string): void {
    const known = this.#damages.get(offset);
    const isReported = known?.problem !== undefined;
    const hasRoom = known !== undefined || this.#damages.size < damagesMax;
    if (isReported || !hasRoom) return;
    const { clock, logger } = this.#ports;
    const problem: BucketProblem = { reason: 'damaged', message, since: clock.wall() };
    const now = clock.monotonic();
    this.#damages.set(offset, { key, problem, foundAt: now, recheckAt: now });
    this.version++;
    logger.error('an object is missing or damaged', { log: this.#log.name, reason: message });
  }

  /** Reads those of the objects again that are due. Each failure doubles the pause, because a download costs money. */
  async recheck(
    objects: readonly RemoteObject[],
    isIntact: (object: RemoteObject) => Promise<boolean>,
  ): Promise<void> {
    for (const object of objects) {
      const now = this.#ports.clock.monotonic();
      const damage = this.#damages
        .values()
        .find(({ key, problem }) => key === object.key && problem !== undefined);
      if (damage === undefined || now < damage.recheckAt) continue;
      damage.recheckAt = now + (now - damage.foundAt);
      if (await isIntact(object)) this.onRead(object.key, object.baseOffset, object.endOffset);
    }
  }

  /** The object `key` has supplied the offsets [from, end). */
  onRead(key: string, from: number, end: number): void {
    for (const [offset, damage] of this.#damages) {
      if (offset < from || offset >= end) continue;
      if (damage.problem !== undefined) this.version++;
      damage.problem = undefined;
      // If another object has supplied the records, the entry stays, so that readers still avoid the damaged object.
      if ((damage.key ?? key) === key) this.#damages.delete(offset);
    }
  }
}
