// Destroys kept records in the bucket. A file there cannot be shortened, so it goes as a whole or stays. It stays if it also has:
//
// - records of the log, which may exist nowhere else,
// - records of the newest restore point of its topic, whose restore would then fail, or
// - kept records that the request has not named.
//
// An object is deleted. A point file is replaced by an empty file, because older points still name it
// (`withoutDestroyed`).

import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type {
  DestroyKeptRecordsRequest,
  DestroyKeptRecordsResponseEntry,
} from '../../../../common/protocol/generated/destroy-kept-records.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { restoreStateOf } from '../../../core/metadata/feature-records/restore-state.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import type { RemoteObject } from '../rules/object-key.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { BucketCalls } from '../bucket-calls.ts';
import type { InvalidationStore } from '../invalid/invalidation-store.ts';
import { partsBelow } from '../rules/history/deletion-notes.ts';
import type { BucketEntry } from '../rules/invalid-entries.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { offsetsInLog } from '../leader-history.ts';
import type { InvalidObject, PointWithContent } from '../rules/invalid-parts.ts';
import { planDestruction } from '../rules/destruction-plan.ts';

export interface DestructionContext {
  readonly ports: Pick<BrokerPorts, 'clock' | 'timers' | 'crc32c'>;
  readonly config: () => BrokerConfig;
  readonly clusterId: string;
  readonly image: () => MetadataImage;
  readonly replicas: Pick<ReplicaManager, 'storedTopic'>;
  readonly calls: BucketCalls;
  readonly invalidationStore: InvalidationStore;
}

type FileOutcome = { readonly kind: 'destroyed' } | { readonly kind: 'stays'; readonly reason: string };

const attempts = 3;
const changesInFlight = 8;

/** Returns the reason why the object must stay, or undefined. No log needs an object of a partition that is gone. */
function objectObstacle(
  { image, replicas }: DestructionContext,
  { topicId, partitionIndex }: DestroyKeptRecordsRequest,
  object: RemoteObject,
): string | undefined {
  if (storedTopic(image().topics, topicId)?.partitions[partitionIndex] === undefined) return undefined;
  const leader = replicas.storedTopic(topicId)?.replicas[partitionIndex]?.leader;
  if (
    leader === undefined ||
    leader.hasEnded ||
    leader.stored.log.closed ||
    object.leaderEpoch > leader.leaderEpoch
  )
    return 'only the leader of the partition can destroy its objects; try again when it has one';
  const valid = offsetsInLog(leader, object);
  return (
    valid &&
    `an object also has offsets ${valid.from} to ${valid.end - 1} of the log; try again when retention or a deletion has removed those`
  );
}

/** Writes the deletion note of the objects below the start. Resolves to the reasons why objects must stay, by key. */
async function noteDeletion(
  context: DestructionContext,
  request: DestroyKeptRecordsRequest,
  files: readonly InvalidObject[],
): Promise<Map<string, string>> {
  const { invalidationStore, replicas, ports, config } = context;
  const { topic, topicId, partitionIndex: index } = request;
  const obstacles = new Map<string, string>();
  const objects: RemoteObject[] = [];
  for (const { key, stored } of files) {
    if (stored.kind !== 'object') continue;
    const obstacle = objectObstacle(context, request, stored.object);
    if (obstacle === undefined) objects.push(stored.object);
    else obstacles.set(key, obstacle);
  }
  const start = replicas.storedTopic(topicId)?.replicas[index]?.leader?.stored.log.logStartOffset ?? 0;
  const passed = partsBelow(start, objects);
  if (passed.length === 0) return obstacles;
  try {
    const known = await invalidationStore.list(topicId, index);
    const place = { topicId, index, topic, sinceMs: ports.clock.wall() };
    await invalidationStore.noteDeletion(passed, known, place, config().caudalKeptRecordsMs);
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    for (const { key } of objects) obstacles.set(key, `the bucket fails (${error.code})`);
  }
  return obstacles;
}

async function destroyFile(
  context: DestructionContext,
  request: DestroyKeptRecordsRequest,
  { key, stored }: InvalidObject,
): Promise<FileOutcome> {
  const { calls } = context;
  try {
    return await calls.retry(attempts, async (): Promise<FileOutcome> => {
      const obstacle = stored.kind === 'object' ? objectObstacle(context, request, stored.object) : undefined;
      if (obstacle !== undefined) return { kind: 'stays', reason: obstacle };
      await (stored.kind === 'object' ? calls.delete(key, 'kept-destroyed') : calls.put(key, [], 0));
      return { kind: 'destroyed' };
    });
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    return { kind: 'stays', reason: `the bucket fails (${error.code})` };
  }
}

/** `entries` are all entries of the partition, and `points` all intact restore points, oldest first. */
export async function destroyInBucket(
  context: DestructionContext,
  request: DestroyKeptRecordsRequest,
  entries: readonly BucketEntry[],
  points: readonly PointWithContent[],
): Promise<DestroyKeptRecordsResponseEntry[]> {
  const { plan } = restoreStateOf(context.image());
  const { files, obstacles } = planDestruction(request, entries, {
    clusterId: context.clusterId,
    plan,
    points,
  });
  const outcomes = new Map<string, FileOutcome>();
  const staying = await noteDeletion(context, request, files);
  for (const [key, reason] of [...obstacles, ...staying]) outcomes.set(key, { kind: 'stays', reason });
  await processInParallel(
    files.filter(({ key }) => !staying.has(key)),
    () => changesInFlight,
    async (one) => void outcomes.set(one.key, await destroyFile(context, request, one)),
  );
  const byId = new Map(entries.map(({ id, objects }) => [id, objects.map(({ key }) => outcomes.get(key)!)]));
  return Array.from(new Set(request.entries.map(({ id }) => id)), (id) => {
    const results = byId.get(id) ?? [];
    return {
      id,
      hasDestroyed: results.some(({ kind }) => kind === 'destroyed'),
      obstacle: results.find((one) => one.kind === 'stays')?.reason ?? null,
    };
  });
}
