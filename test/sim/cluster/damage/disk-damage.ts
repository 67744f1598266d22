/**
 * The damaged batches on the disks of a cluster, and the one limit of the faults that destroy copies: each batch keeps an intact copy.
 *
 * The bytes on the disks decide whether a copy is intact, and whether it survives a power cut. The metadata only says which brokers are
 * replicas. A move may delete a copy unread if two other replicas are in sync. So one broker of its target must have an intact copy too.
 */
import { partitionId } from '../../../../common/base/brand.ts';
import { Prng } from '../../../../common/base/prng.ts';
import type { TopicImage } from '../../../../broker/core/metadata/topics.ts';
import { encodeKey, entryKind } from '../../../../broker/log/wal/wal-format.ts';
import type { SimDisk } from '../../world/sim-disk.ts';
import type { SimServer } from '../../world/sim-server.ts';
import { type DamagedBatch, ReplicaFiles, type StoredBatch } from './replica-files.ts';

export const dataFolder = '/data';

export interface Partition {
  readonly topic: TopicImage;
  readonly index: number;
}

/** A move that an administrator has requested. */
interface RequestedMove {
  readonly target: readonly number[];
  isAnswered: boolean;
}

export const partitionsOf = (topics: readonly TopicImage[]): Partition[] =>
  topics.flatMap((topic) => topic.partitions.map((_, index) => ({ topic, index })));

export const folderOf = ({ topic, index }: Partition): string => `${dataFolder}/${topic.name}-${index}`;
const keyOf = ({ topic, index }: Partition): string => `${topic.id}/${index}`;

export function segmentsOf(partition: Partition, disk: SimDisk): Map<string, Uint8Array> {
  const segments = [...disk.filesIn(folderOf(partition))].filter(([path]) => path.endsWith('.log'));
  return new Map(segments.map(([path, inode]) => [path, inode.content()]));
}

/** One disk at this moment. It reads each part only when that is needed, and only once. */
class DiskView {
  readonly #disk: SimDisk;
  readonly #filesOn: (disk: SimDisk) => ReplicaFiles;
  #files: ReplicaFiles | undefined;
  #durable: { readonly disk: SimDisk; readonly files: ReplicaFiles } | undefined;
  #walFiles: readonly Buffer[] | undefined;

  constructor(disk: SimDisk, filesOn: (disk: SimDisk) => ReplicaFiles) {
    this.#disk = disk;
    this.#filesOn = filesOn;
  }

  get files(): ReplicaFiles {
    return (this.#files ??= this.#filesOn(this.#disk));
  }

  /** True if this disk has an intact copy, now and after a power cut. */
  hasCopyOf(batch: StoredBatch): boolean {
    const copy = this.files.copyOf(batch);
    if (copy === undefined) return false;
    const { files } = this.#afterPowerCut;
    if (files.copyOf(batch) !== undefined) return true;
    if (copy.length === 0 || files.hasDamageIn(batch)) return false;
    return copy.every((one) => this.hasLogged(one));
  }

  /** True if the write-ahead log has the batch, also after a power cut. */
  hasLogged({ bytes }: StoredBatch): boolean {
    return this.#durableWal.some((file) => file.includes(Buffer.from(bytes)));
  }

  /** True if the last `synced` entry of that partition covers the batch, also after a power cut. */
  hasSynced({ topic, index }: Partition, { last }: StoredBatch): boolean {
    const head = Buffer.from([entryKind.synced, ...encodeKey(topic.id, partitionId(index))]);
    return this.#durableWal.some((file) => {
      const at = file.lastIndexOf(head);
      return at >= 0 && file.readBigUInt64BE(at + head.length) > last;
    });
  }

  get #durableWal(): readonly Buffer[] {
    const files = this.#afterPowerCut.disk.filesIn(`${dataFolder}/wal`);
    return (this.#walFiles ??= Array.from(files.values(), (inode) => inode.content()));
  }

  get #afterPowerCut(): { readonly disk: SimDisk; readonly files: ReplicaFiles } {
    if (this.#durable !== undefined) return this.#durable;
    const disk = this.#disk.survivor(new Prng(0), {}, 'nothing');
    return (this.#durable = { disk, files: this.#filesOn(disk) });
  }
}

/** The copies of one partition at this moment. */
export class PartitionCopies {
  readonly #partition: Partition;
  readonly #replicas: readonly number[];
  /** The replicas whose files count. A new one may still have to delete the files of its earlier time as a replica. */
  readonly #holders: readonly number[];
  readonly #targets: readonly (readonly number[])[];
  readonly #views: ReadonlyMap<number, DiskView>;

  constructor(partition: Partition, views: ReadonlyMap<number, DiskView>, moves: readonly RequestedMove[]) {
    const { replicas, isr, addingReplicas, removingReplicas } = partition.topic.partitions[partition.index]!;
    this.#partition = partition;
    this.#replicas = replicas;
    this.#holders = replicas.filter(
      (id) => views.has(id) && (isr.includes(id) || !addingReplicas.includes(id)),
    );
    const staying = replicas.filter((id) => !removingReplicas.includes(id));
    this.#targets = [replicas, staying, ...moves.map(({ target }) => target)];
    this.#views = views;
  }

  /** Undefined if that broker has lost its disk. */
  filesOf(id: number): ReplicaFiles | undefined {
    return this.#views.get(id)?.files;
  }

  /** True if the write-ahead log of that broker has the batch, or says that its segment is synced. */
  hasLogged(id: number, batch: StoredBatch): boolean {
    const view = this.#views.get(id)!;
    return view.hasLogged(batch) || view.hasSynced(this.#partition, batch);
  }

  /** True if one of these brokers has an intact copy. */
  hasCopyOn(ids: readonly number[], batch: StoredBatch): boolean {
    return ids.some((id) => this.#holders.includes(id) && this.#views.get(id)!.hasCopyOf(batch));
  }

  /** For each set of replicas that the partition has or may get with this broker, the other members. */
  #partnersOf(id: number): (readonly number[])[] {
    return this.#targets
      .filter((target) => target.includes(id))
      .map((target) => target.filter((other) => other !== id));
  }

  mayDamage(id: number, batch: StoredBatch): boolean {
    return this.#replicas.includes(id) && this.#partnersOf(id).every((ids) => this.hasCopyOn(ids, batch));
  }

  /** All replicas must be in sync. */
  mayErase(id: number): boolean {
    // A broker that is no replica any more may keep its log for the repair of the new one.
    const others = this.#replicas.filter((other) => other !== id);
    return [others, ...this.#partnersOf(id)].every((ids) => ids.length > 0 && this.#haveAllBatches(ids));
  }

  /** A single replica must read its copy back, and a new replica must copy intact batches. */
  mayMoveTo(target: readonly number[]): boolean {
    if (target.length === 1 || target.some((id) => !this.#replicas.includes(id))) return true;
    return this.#haveAllBatches(target);
  }

  /** True if each batch that is damaged on one of these brokers is intact on another one of them. */
  #haveAllBatches(ids: readonly number[]): boolean {
    return ids.every((id) => {
      const damaged = this.filesOf(id)?.damagedBatches ?? [];
      return damaged.every((batch) => this.hasCopyOn(ids, batch));
    });
  }
}

export class DiskDamage {
  /** In the order of their ids. */
  readonly #servers: readonly SimServer[];
  /** By partition, all batches that were ever damaged. A power cut can undo a repair. */
  readonly #damaged = new Map<string, DamagedBatch[]>();
  /** By partition, the moves that may still take effect. */
  readonly #moves = new Map<string, readonly RequestedMove[]>();

  constructor(servers: readonly SimServer[]) {
    this.#servers = servers;
  }

  /** The result is valid until the next event. */
  copiesOf(partition: Partition): PartitionCopies {
    const key = keyOf(partition);
    const filesOn = (disk: SimDisk): ReplicaFiles =>
      new ReplicaFiles(segmentsOf(partition, disk), this.#damaged.get(key) ?? []);
    const views = new Map<number, DiskView>();
    for (const [at, { machine, hasLostDisk }] of this.#servers.entries())
      if (!hasLostDisk) views.set(at + 1, new DiskView(machine.disk, filesOn));
    return new PartitionCopies(partition, views, this.#moves.get(key) ?? []);
  }

  /** A partition must not be left with one replica whose disk is already lost. `test/sim/scrub/moves.test.ts` has that loss. */
  mayMove(partition: Partition, target: readonly number[]): boolean {
    if (target.every((id) => this.#servers[id - 1]!.hasUnknownDisk)) return false;
    return this.copiesOf(partition).mayMoveTo(target);
  }

  /** Writes the damaged bytes into the page cache and onto the device of that broker. */
  inflict(partition: Partition, id: number, batch: DamagedBatch): void {
    const files = this.#servers[id - 1]!.machine.disk.filesIn(folderOf(partition));
    files.get(batch.path)!.rot(batch.damagedBytes, batch.position);
    const key = keyOf(partition);
    this.#damaged.set(key, [...(this.#damaged.get(key) ?? []), batch]);
  }

  /** Call it before the request. Call its result after a successful response: that move has replaced the ones that were answered before. */
  onMoveRequest(partition: Partition, target: readonly number[]): () => void {
    const key = keyOf(partition);
    const earlier = this.#moves.get(key) ?? [];
    const replaced = earlier.filter(({ isAnswered }) => isAnswered);
    const move: RequestedMove = { target, isAnswered: false };
    this.#moves.set(key, [...earlier, move]);
    return () => {
      move.isAnswered = true;
      const possible = this.#moves.get(key)!.filter((one) => !replaced.includes(one));
      this.#moves.set(key, possible);
    };
  }

  /** The batches below this offset are deleted, and need no repair, although their segment may still exist. The clients judge that start. */
  startOf({ topic, index }: Partition, id: number): number {
    const stored = this.#servers[id - 1]?.serving?.storage.store.byTopicId(topic.id, index);
    return stored?.log.localStartOffset ?? 0;
  }

  /** Describes a damaged batch that a replica of these topics still has. */
  findDamage(topics: readonly TopicImage[]): string | undefined {
    for (const partition of this.#damaged.size === 0 ? [] : partitionsOf(topics)) {
      if (!this.#damaged.has(keyOf(partition))) continue;
      const copies = this.copiesOf(partition);
      for (const id of partition.topic.partitions[partition.index]!.replicas) {
        const start = this.startOf(partition, id);
        const batch = copies.filesOf(id)?.damagedBatches.find(({ last }) => last >= start);
        if (batch !== undefined)
          return `offsets ${batch.first} to ${batch.last} on broker ${id}, in ${batch.path} at byte ${batch.position}`;
      }
    }
    return undefined;
  }
}
