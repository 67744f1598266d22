// What every start checks for a restore from the bucket. `remote/restore` has the restore itself.

import type { BrokerId, Uuid } from '../../common/base/brand.ts';
import type { Disk } from '../../common/port/disk.ts';
import type { MetadataImage } from '../core/metadata/image.ts';
import { awaitsDownload, restoreStateOf } from '../core/metadata/feature-records/restore-state.ts';
import { storedTopics } from '../core/metadata/topics.ts';
import { restoredMetadataName } from '../log/files/log-dir.ts';
import { metadataFolderName } from './metadata-log/metadata-folder.ts';

/** Makes the metadata that a restore has prepared for this folder its metadata log. Opening that log syncs the new name. Throws DiskError. */
export function adoptRestoredMetadata(disk: Disk, directory: string, directoryId: Uuid): void {
  const prepared = `${directory}/${restoredMetadataName(directoryId)}`;
  if (disk.exists(prepared)) disk.rename(prepared, `${directory}/${metadataFolderName}`);
}

export const hasReplicasInBucket = (image: MetadataImage, id: BrokerId): boolean =>
  restoreStateOf(image).plan !== '' &&
  storedTopics(image.topics).some(({ partitions }) =>
    partitions.some((partition) => awaitsDownload(partition, id)),
  );
