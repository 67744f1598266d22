/** The simulated bucket as the model sees it: which records its objects have, and which of them a request deletes. */
import { parseObjectKey, type RemoteObject } from '../../../../broker/features/bucket/rules/object-key.ts';
import {
  pointFileKey,
  type ListedPoint,
  parsePointKey,
} from '../../../../broker/features/bucket/rules/point-key.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import type { Prng } from '../../../../common/base/prng.ts';
import type { SimBucket } from '../../world/sim-bucket.ts';
import type { SimWorld } from '../../world/sim-world.ts';
import { decodePoint } from '../../world/plain-point.ts';
import type { WrittenRecord } from './written-records.ts';

export interface PlacedObject extends RemoteObject {
  readonly topicId: TopicId;
  readonly index: number;
}

export interface PointOfCluster extends ListedPoint {
  readonly clusterId: string;
}

/** A request that has failed may still take effect after this time. */
export const lateRequestMs = 6_000;

function objectAt(key: string): PlacedObject | undefined {
  const [, topicId, index, name] = key.split('/');
  const object = name === undefined ? undefined : parseObjectKey(key.slice(0, -name.length), key);
  return object && { ...object, topicId: topicId as TopicId, index: Number(index) };
}

function pointAt(key: string): PointOfCluster | undefined {
  const [clusterId, folder] = key.split('/');
  const point = folder === 'points' ? parsePointKey(clusterId!, key, 0) : undefined;
  return point && { ...point, clusterId: clusterId! };
}

export const hasOffset = (object: RemoteObject, epoch: number, offset: number): boolean =>
  object.leaderEpoch === epoch && object.baseOffset <= offset && offset < object.endOffset;

export class WatchedBucket {
  readonly server: SimBucket;
  /** The right content of the objects that a fault has removed or damaged. */
  readonly harmed: Map<string, Uint8Array> = new Map();
  onPoint: (point: ListedPoint) => void = () => {};
  /** Called for each record whose last intact object is deleted. It may throw a Violation. */
  onDeletion: (topicId: TopicId, index: number, epoch: number, offset: number) => void = () => {};
  readonly #prng: Prng;
  /** By partition and key, each object with records that a broker has ever sent. */
  readonly #sent = new Map<string, Map<string, PlacedObject>>();
  /** By key, the simulated time since which the bucket has the present content of an object. */
  readonly #arrivedAtMs = new Map<string, number>();
  readonly #everHarmed: PlacedObject[] = [];
  readonly #crcs = new WeakMap<Uint8Array, number>();

  constructor(world: SimWorld, server: SimBucket) {
    this.server = server;
    this.#prng = world.prng.fork();
    this.server.lateMs = lateRequestMs;
    this.server.ignoresChecksums = this.#prng.chance(0.5);
    this.server.onRequest = (operation, key) => {
      try {
        if (operation === 'put') this.#beforePut(key, world.timers.nowMs);
        if (operation === 'delete') this.#beforeDelete(key);
      } catch (error) {
        world.fail(error);
      }
    };
  }

  /** Oldest first. */
  get points(): PointOfCluster[] {
    return this.server.keys().flatMap((key) => pointAt(key) ?? []);
  }

  isDamaged({ key }: ListedPoint): boolean {
    return decodePoint(this.server.objects.get(key)!, crc32c) === undefined;
  }

  /** The objects with records, also the harmed ones. */
  get objects(): PlacedObject[] {
    return [...this.#sent.values()].flatMap((objects) => this.#existing(objects));
  }

  objectsOf(topicId: TopicId, index: number): PlacedObject[] {
    return this.#existing(this.#sent.get(`${topicId}/${index}`));
  }

  /** Objects that have arrived after `sinceMs` do not count. */
  hasRecord(
    topicId: TopicId,
    index: number,
    { epoch, offset }: Pick<WrittenRecord, 'epoch' | 'offset'>,
    sinceMs: number = Infinity,
  ): boolean {
    for (const object of this.#sent.get(`${topicId}/${index}`)?.values() ?? [])
      if (
        hasOffset(object, epoch, offset) &&
        this.#isIntact(object) &&
        (this.#arrivedAtMs.get(object.key) ?? 0) <= sinceMs
      )
        return true;
    return false;
  }

  wasHarmed(topicId: TopicId, index: number, epoch: number, offset: number): boolean {
    return this.#everHarmed.some(
      (object) => object.topicId === topicId && object.index === index && hasOffset(object, epoch, offset),
    );
  }

  /** The bytes of the intact objects of a topic, and of its copies in restore points. */
  contentsOf(topicId: TopicId): Uint8Array[] {
    const { objects } = this.server;
    const keys = [...objects.keys()].filter((key) => key.includes(`/${topicId}/`));
    // No command reads the copies of a point that was never finished.
    const named = new Set(
      this.points.flatMap(({ clusterId, key }) =>
        (decodePoint(objects.get(key)!, crc32c)?.partitions ?? []).flatMap((saved) =>
          saved.files.map((copy) => pointFileKey(clusterId, saved, copy)),
        ),
      ),
    );
    const isUsable = (key: string): boolean => {
      const object = objectAt(key);
      return object === undefined ? named.has(key) : this.#isIntact(object);
    };
    return keys.filter(isUsable).map((key) => objects.get(key)!);
  }

  /** Removes or damages an object, by default at any byte. Returns a function that undoes it. */
  harm(key: string, firstByte = 0): () => void {
    const { objects } = this.server;
    const bytes = objects.get(key);
    if (bytes === undefined || this.harmed.has(key)) return () => {};
    this.harmed.set(key, bytes);
    this.#everHarmed.push(objectAt(key)!);
    objects.set(key, Uint8Array.from(bytes));
    if (this.#prng.chance(0.5)) objects.delete(key);
    else this.server.flipBit(key, this.#prng.between(firstByte, bytes.length - 1));
    return () => void (this.harmed.delete(key) && objects.set(key, bytes));
  }

  #existing(objects: ReadonlyMap<string, PlacedObject> | undefined): PlacedObject[] {
    return [...(objects?.values() ?? [])].filter(
      ({ key }) => this.server.objects.has(key) || this.harmed.has(key),
    );
  }

  #isIntact({ key, crc }: RemoteObject): boolean {
    const bytes = this.harmed.get(key) ?? this.server.objects.get(key);
    if (bytes === undefined) return false;
    if (!this.#crcs.has(bytes)) this.#crcs.set(bytes, crc32c(bytes, 0, bytes.length));
    return this.#crcs.get(bytes) === crc;
  }

  #beforePut(key: string, nowMs: number): void {
    const point = pointAt(key);
    if (point !== undefined) this.onPoint(point);
    const object = objectAt(key);
    if (object === undefined) return;
    if (!this.#isIntact(object)) this.#arrivedAtMs.set(key, nowMs);
    const partition = `${object.topicId}/${object.index}`;
    this.#sent.set(
      partition,
      (this.#sent.get(partition) ?? new Map<string, PlacedObject>()).set(key, object),
    );
  }

  #beforeDelete(key: string): void {
    const object = objectAt(key);
    const wasIntact = object !== undefined && this.#isIntact(object);
    this.harmed.delete(key);
    if (!wasIntact) return;
    const { topicId, index, leaderEpoch, baseOffset, endOffset } = object;
    const others = this.objectsOf(topicId, index).filter((one) => one.key !== key && this.#isIntact(one));
    for (let offset = baseOffset; offset < endOffset; offset++)
      if (!others.some((one) => hasOffset(one, leaderEpoch, offset)))
        this.onDeletion(topicId, index, leaderEpoch, offset);
  }
}
