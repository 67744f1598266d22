// The facts that the pruning needs about the points that it does not read each time (`recentPoints`). The content of a key never changes, so the
// active controller downloads each one once, and again after an erasure. Only one of them is in memory at a time.

import type { PointCatalog } from '../../bucket/points/point-catalog.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { type ListedPoint, ownerOfPoint } from '../../bucket/rules/point-key.ts';
import { type WrittenBy, writerOf } from '../../bucket/rules/point-writer.ts';
import { FileUsers } from '../rules/points/file-users.ts';
import type { KnownPoints } from '../rules/points/point-pruning.ts';

export class OlderPoints {
  readonly #store: PointStore;
  readonly #catalog: PointCatalog;
  /** By the key of each point whose files `#users` has. */
  readonly #writers = new Map<string, WrittenBy['writer']>();
  /** By owner. */
  readonly #users = new Map<string, FileUsers>();

  constructor(store: PointStore, catalog: PointCatalog) {
    this.#store = store;
    this.#catalog = catalog;
  }

  /** `older` are some of `all` points. The result leaves out the damaged ones. Rejects with ObjectStoreError. */
  async learn(older: readonly ListedPoint[], all: readonly ListedPoint[]): Promise<KnownPoints> {
    const store = this.#store;
    const byOwner = Map.groupBy(all, ownerOfPoint);
    for (const key of this.#writers.keys()) {
      if (all.some((one) => one.key === key)) continue;
      this.#writers.delete(key);
      // An erasure has replaced the point. The tables know only its number, so they would keep the erased files.
      if (all.some(({ id }) => key.includes(id))) [this.#writers, this.#users].forEach((map) => map.clear());
    }
    for (const owner of this.#users.keys()) if (!byOwner.has(owner)) this.#users.delete(owner);
    for (const listed of older.filter(({ key }) => !this.#writers.has(key))) {
      const point = await store.read(listed);
      if (point === undefined) continue;
      const owner = ownerOfPoint(listed);
      const users = this.#users.get(owner) ?? new FileUsers();
      this.#users.set(owner, users);
      const existing = byOwner.get(owner)!.map(({ number }) => number);
      await store.inSlices(users.add(store.clusterId, listed.number, point.partitions, existing));
      this.#catalog.remember(listed, point);
      this.#writers.set(listed.key, writerOf(listed, point));
    }
    const intact = older.filter(({ key }) => this.#writers.has(key));
    return {
      points: intact.map((listed) => ({ listed, writer: this.#writers.get(listed.key) })),
      users: this.#users,
    };
  }

  /** The next pruning downloads this point again, and so finds out if it is damaged. */
  forget({ key }: ListedPoint): void {
    this.#writers.delete(key);
  }
}
