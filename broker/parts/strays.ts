// Deletes the stray directories of deleted topics, lets `host/stray-upkeep.ts` look after the others, and counts all of them.

import type { TopicId } from '../../common/base/brand.ts';
import { DiskError } from '../../common/port/disk.ts';
import { isDeleted } from '../core/metadata/deleted-topics.ts';
import { storedTopic } from '../core/metadata/topics.ts';
import { replacedTopicsIn } from '../core/removal/replaced-topics.ts';
import { onDemand } from '../host/on-demand.ts';
import { markAsDeleted } from '../log/files/folder-changes.ts';
import { parsePartitionFolder } from '../log/files/partition-folder.ts';
import { type StrayFolder, StrayFolders } from '../log/repair/stray-folders.ts';
import { storageMetrics } from '../observe/tables/broker-metrics.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export function straysPart(context: BrokerContext, partitions: PartitionsPart): Part {
  const { ports, storage, cluster, config, image, brokerId } = context;
  const { store } = storage;
  const { disk, directory } = store.context;
  const tasks = context.tasks.child('stray directories');
  const strays = new StrayFolders(store.context);
  /** While it is false, the part makes no call to the disk. */
  let mayHaveStrays = true;
  let count = 0;

  const remove = ({ path, partition }: StrayFolder, reason: string): void => {
    const deleted = markAsDeleted(store.context, { topic: 'stray', partition, directory: path });
    store.deletions.addFolders([deleted], 0);
    ports.logger.info('a stray directory is deleted', { directory: path, reason });
  };
  const intervalMs = (): number => config().logRetentionCheckIntervalMs;
  const upkeep = onDemand({
    importCode: () => import('../host/stray-upkeep.ts'),
    create: ({ StrayUpkeep }) =>
      new StrayUpkeep({ ...partitions, brokerId, store, strays, remove, tasks, image, intervalMs }),
    stop: () => undefined,
  });
  const watch = (): void => {
    mayHaveStrays = true;
    upkeep.loadInBackground({ ...ports, tasks }, (loaded) => loaded.wake());
  };

  /** The cluster forgets a deletion with its next snapshot. So the directories are renamed at once. */
  const removeTopics = (ids: ReadonlySet<TopicId>): void => {
    for (const folder of strays.all()) {
      const { topicId } = folder;
      if (topicId === undefined || !ids.has(topicId)) continue;
      // A mirror has replaced such a topic, and nobody has asked to delete its records.
      if (replacedTopicsIn(image()).has(topicId)) continue;
      if (storedTopic(image().topics, topicId) === undefined) remove(folder, 'its topic is deleted');
    }
  };

  /** It includes old write-ahead logs, and the directories of unknown partitions that still have their names. */
  const recount = (): void => {
    const isUnknown = (name: string): boolean => {
      const folder = storage.strays.includes(name) ? parsePartitionFolder(name) : undefined;
      return folder !== undefined && store.get(folder.topic, folder.partition) === undefined;
    };
    const entries = disk.list(directory);
    count = entries.filter(({ name }) => name.endsWith('-stray') || isUnknown(name)).length;
    mayHaveStrays = count > 0;
  };

  const onDisk = (work: () => void): void => {
    try {
      if (mayHaveStrays) work();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      ports.logger.warn('the stray directories were not checked', { reason: error.message });
    }
  };

  return {
    start() {
      store.context.onSetAside = watch;
      onDisk(recount);
      onDisk(() => removeTopics(cluster.removedTopics));
    },
    onListening() {
      if (mayHaveStrays) watch();
    },
    onMetadata({ topics, isFromSnapshot }) {
      // A snapshot that lacks a topic proves no deletion, unless the topic was waiting for its purge.
      const deleted = [...topics.deleted.values()].filter((topic) => !isFromSnapshot || isDeleted(topic));
      if (deleted.length > 0) onDisk(() => removeTopics(new Set(deleted.map(({ id }) => id))));
    },
    observe(registry) {
      registry.observe(storageMetrics.strays, () => {
        // A stalled disk would block the event loop.
        if (disk.untilResponsive?.() === undefined) onDisk(recount);
        return [[[], count]];
      });
    },
  };
}
