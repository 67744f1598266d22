/**
 * Faults that change bytes of committed batches in segment files, whether their broker runs or not. They tell no broker: a read, a start or
 * the scrubber must find the damage. `damage/disk-damage.ts` keeps one intact copy of each batch.
 */
import { type Partition, partitionsOf, segmentsOf } from './damage/disk-damage.ts';
import { type Damage, differsOnlyInEpoch, drawDamage } from './damage/drawn-damage.ts';
import type { DamagedBatch, StoredBatch } from './damage/replica-files.ts';
import { type FaultyCluster, orders } from './faulty-cluster.ts';
import { requestMoves } from './moves.ts';

const damagesMax = 8;
const moveMsMax = 10_000;
const pollMs = 50;

/**
 * A start believes the leader epoch of a batch that neither its checkpoint nor its write-ahead log knows, such as one of the last large run.
 * docs/known-issues.md has that case.
 */
function hasUnprovenEpoch(
  cluster: FaultyCluster,
  partition: Partition,
  id: number,
  batch: DamagedBatch,
): boolean {
  if (!differsOnlyInEpoch(batch)) return false;
  const log = cluster.servers[id - 1]!.serving?.storage.store.byTopicId(
    partition.topic.id,
    partition.index,
  )?.log;
  const isCheckpointed = batch.last < (log?.checkpoints.durable?.point.offset ?? 0);
  return !isCheckpointed && !cluster.damage.copiesOf(partition).hasLogged(id, batch);
}

/** Returns false if there is no damage. */
function inflict(
  cluster: FaultyCluster,
  partition: Partition,
  id: number,
  damage: Damage | undefined,
): boolean {
  if (damage === undefined) return false;
  const { kind, detail, batches } = damage;
  if (batches.some((batch) => hasUnprovenEpoch(cluster, partition, id, batch))) return false;
  for (const batch of batches) cluster.damage.inflict(partition, id, batch);
  const { first, path, position } = batches[0]!;
  const place = `offsets ${first} to ${batches.at(-1)!.last}, in ${path} at byte ${position}`;
  cluster.onDamage(kind, `damage on broker ${id} (${kind}, ${detail}): ${place}`);
  return true;
}

/** The partition as the newest metadata has it. Undefined if it is gone. */
function latest(cluster: FaultyCluster, { topic, index }: Partition): Partition | undefined {
  const found = cluster.damageableTopics.find(({ id }) => id === topic.id);
  return found?.partitions[index] === undefined ? undefined : { topic: found, index };
}

const replicasOf = ({ topic, index }: Partition): readonly number[] => topic.partitions[index]!.replicas;

/** Damages the replicas of one partition in turn, all at once or over `durationMs`. Resolves with false if no batch had a further copy. */
export async function rotBits(cluster: FaultyCluster, durationMs: number): Promise<boolean> {
  const { world, damage } = cluster;
  const prng = cluster.prng.fork();
  const all = partitionsOf(cluster.damageableTopics);
  const candidates = prng.chance(0.6) ? all.filter(({ topic }) => topic.name === orders.topic) : all;
  if (candidates.length === 0) return false;
  const chosen = prng.pick(candidates);
  const damages = prng.between(1, damagesMax);
  const pauseMsMax = prng.chance(0.5) ? 0 : (2 * durationMs) / damages;
  const firstTurn = prng.below(cluster.servers.length);
  let hasDamaged = false;
  for (let turn = firstTurn; turn < firstTurn + damages && !cluster.isSettling; turn++) {
    const partition = latest(cluster, chosen);
    if (partition !== undefined) {
      const replicas = replicasOf(partition);
      const id = replicas[turn % replicas.length]!;
      const copies = damage.copiesOf(partition);
      const committedEnd = cluster.committedEnd(partition);
      const mayDamage = (batch: StoredBatch): boolean =>
        batch.last < committedEnd && copies.mayDamage(id, batch);
      const stored = copies.filesOf(id)?.batches ?? [];
      if (inflict(cluster, partition, id, drawDamage(prng, stored, mayDamage))) hasDamaged = true;
    }
    if (pauseMsMax > 0) await world.sleep(pauseMsMax * prng.unit());
  }
  return hasDamaged;
}

/**
 * Leaves a partition one replica, moves it, and damages the new copy in the event that writes it. So no read-back has passed that batch
 * yet, and the move must not delete the old copy before a repair.
 */
export async function damageMovedCopy(cluster: FaultyCluster): Promise<boolean> {
  const { world, damage } = cluster;
  const prng = cluster.prng.fork();
  const topic = cluster.damageableTopics.find(({ name }) => name === orders.topic);
  if (topic === undefined) return false;
  const chosen = { topic, index: prng.below(orders.partitions) };
  const now = (): Partition => latest(cluster, chosen)!;
  const source = prng.pick(replicasOf(chosen));
  const id = prng.pick(cluster.brokerIds.filter((other) => other !== source));
  const { machine } = cluster.servers[id - 1]!;
  const newFiles = (): Uint8Array[] => [...segmentsOf(chosen, machine.disk).values()];
  let endMs = world.timers.nowMs + moveMsMax;
  const isOver = (): boolean => cluster.isSettling || world.timers.nowMs > endMs;

  if (!damage.mayMove(chosen, [source])) return false;
  await requestMoves(cluster, [{ partition: chosen, target: [source] }]);
  while (!isOver() && (replicasOf(now()).length > 1 || newFiles().length > 0)) await world.sleep(pollMs);
  if (isOver()) return false;

  const committedEnd = cluster.committedEnd(now());
  endMs = world.timers.nowMs + moveMsMax;
  const damaged = world
    .when(() => isOver() || newFiles().some(({ length }) => length > 0))
    .then(() => {
      if (isOver()) return false;
      const copies = damage.copiesOf(now());
      const mayDamage = (batch: StoredBatch): boolean =>
        batch.last < committedEnd && copies.hasCopyOn([source], batch);
      const stored = copies.filesOf(id)?.batches ?? [];
      return inflict(cluster, chosen, id, drawDamage(prng, stored, mayDamage));
    });
  await requestMoves(cluster, [{ partition: now(), target: [id] }]);
  return damaged;
}
