// Builds the metadata image from the log: the newest snapshot, then the committed batches after it.

import { offset } from '../../../common/base/brand.ts';
import { MetadataDelta } from '../../core/metadata/delta.ts';
import { emptyImage } from '../../core/metadata/image.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { metadataRecordsIn } from './metadata-batch.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { readSnapshot, snapshotName, type SnapshotTools } from './metadata-snapshot.ts';
import type { StoredRaftLog } from './stored-raft-log.ts';

/**
 * Returns all changes from the empty image to that of the whole log. Throws MetadataLogError if the snapshot is damaged, or if a newer
 * release wrote a record that this one does not know.
 */
export function replayMetadata(tools: SnapshotTools, log: StoredRaftLog): MetadataDelta {
  try {
    return replay(tools, log);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const message = `metadata in ${tools.folder} is of a newer format: ${error.message}`;
    throw new MetadataLogError('newer-format', message, error);
  }
}

function replay(tools: SnapshotTools, { snapshot, segments }: StoredRaftLog): MetadataDelta {
  const delta = new MetadataDelta(emptyImage);
  const start = snapshot?.endOffset ?? offset(0);
  if (snapshot !== undefined)
    for (const record of readSnapshot(tools, snapshotName(snapshot))) delta.apply(record, offset(start - 1));
  for (const { bytes, batches } of segments)
    for (const position of batches)
      for (const { record, offset: at } of metadataRecordsIn(bytes, position))
        if (at >= start) delta.apply(record, at);
  return delta;
}
