/** Changes bytes in the segment files of real brokers, and checks at the end that all files are intact. */
import assert from 'node:assert/strict';
import { closeSync, fdatasyncSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Damage } from '../../sim/cluster/damage/drawn-damage.ts';
import { type DamagedBatch, ReplicaFiles, type StoredBatch } from '../../sim/cluster/damage/replica-files.ts';
import type { CaudalCluster } from '../../support/caudal-cluster.ts';

/** Compaction and moves delete files and folders at any time. */
function unlessDeleted<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return undefined;
  }
}

/** Inverts one bit in the middle of the batch. */
export function flipOf(batch: StoredBatch): Damage {
  const damagedBytes = Uint8Array.from(batch.bytes);
  damagedBytes[damagedBytes.length >> 1]! ^= 1;
  return { kind: 'any byte', detail: 'its middle', batches: [{ ...batch, damagedBytes }] };
}

export class DamagedFiles {
  readonly #cluster: CaudalCluster;
  /** By the name of the partition. */
  readonly #damaged = new Map<string, DamagedBatch[]>();

  constructor(cluster: CaudalCluster) {
    this.#cluster = cluster;
  }

  /** The paths of the segments that the broker `id` has of a partition, such as `orders-0`. The oldest is first. */
  segmentsOf(id: number, partition: string): string[] {
    const folder = join(this.#cluster.broker(id).dataFolder, partition);
    const names = unlessDeleted(() => readdirSync(folder)) ?? [];
    return names
      .filter((name) => name.endsWith('.log'))
      .sort()
      .map((name) => join(folder, name));
  }

  /** Writes the damage that `choose` returns for the batches of a segment. Returns false if there is none, or if the segment is gone. */
  damage(
    partition: string,
    path: string,
    choose: (batches: readonly StoredBatch[]) => Damage | undefined,
  ): boolean {
    const file = unlessDeleted(() => openSync(path, 'r+'));
    if (file === undefined) return false;
    try {
      const known = this.#damaged.get(partition) ?? [];
      const damage = choose(new ReplicaFiles(new Map([[path, readFileSync(file)]]), known).batches);
      if (damage === undefined) return false;
      for (const { bytes, damagedBytes, position } of damage.batches)
        writeSync(file, damagedBytes, 0, bytes.length, position);
      fdatasyncSync(file);
      // A view would keep the bytes of its whole file in memory.
      const batches = damage.batches.map((batch) => ({ ...batch, bytes: Uint8Array.from(batch.bytes) }));
      this.#damaged.set(partition, [...known, ...batches]);
      return true;
    } finally {
      closeSync(file);
    }
  }

  /** Fails if one of these replicas has a byte that is not part of an intact batch, or if a broker has set a directory aside. */
  assertIntact(partition: string, ids: readonly number[]): void {
    for (const id of ids) {
      const paths = this.segmentsOf(id, partition);
      assert.notDeepEqual(paths, [], `broker ${id} has ${partition}`);
      const contents = paths.map((path) => [path, unlessDeleted(() => readFileSync(path))] as const);
      const present = contents.map(
        ([path, bytes]) => [path, bytes ?? assert.fail(`${path} is being replaced`)] as const,
      );
      const files = new ReplicaFiles(new Map(present), this.#damaged.get(partition) ?? []);
      const places = [...files.damagedBatches, ...files.unknownBytes].map(
        ({ path, position }) => `${path} at byte ${position}`,
      );
      assert.deepEqual(places, [], `broker ${id} has only intact batches:\n${places.join('\n')}`);
    }
    for (const { dataFolder } of this.#cluster.brokers.values())
      assert.deepEqual(
        readdirSync(dataFolder).filter((name) => name.endsWith('-stray')),
        [],
      );
  }
}
