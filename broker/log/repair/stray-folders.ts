// Lists the partition directories that were set aside (`files/folder-changes.ts`). Each call reads the disk, so the list also has those
// of earlier runs and older releases. The methods throw DiskError.

import type { TopicId } from '../../../common/base/brand.ts';
import type { FolderContext } from '../files/folder-changes.ts';
import { partitionOfStray } from '../files/partition-folder.ts';
import { topicIdIn } from '../recovery/renamed-topics.ts';

export interface StrayFolder {
  readonly path: string;
  /** Undefined without a valid `partition.metadata`. The name tells no topic: it may be truncated, or belong to a newer topic. */
  readonly topicId: TopicId | undefined;
  readonly partition: number;
}

export class StrayFolders {
  readonly #context: Pick<FolderContext, 'disk' | 'directory'>;

  constructor(context: Pick<FolderContext, 'disk' | 'directory'>) {
    this.#context = context;
  }

  all(): StrayFolder[] {
    const { disk, directory } = this.#context;
    return disk.list(directory).flatMap(({ name, directory: isFolder }) => {
      const partition = isFolder ? partitionOfStray(name) : undefined;
      const path = `${directory}/${name}`;
      return partition === undefined ? [] : [{ path, topicId: topicIdIn(disk, path), partition }];
    });
  }

  of(topicId: TopicId, partition: number): StrayFolder[] {
    return this.all().filter((folder) => folder.topicId === topicId && folder.partition === partition);
  }
}
