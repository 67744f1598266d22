// The interface of the log that commits the records of the controller. A single broker uses `MetadataLog`, and the leader of a quorum
// uses `LeaderLog`.

import type { Offset } from '../../../common/base/brand.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import type { MetadataRecord } from '../../core/metadata/metadata-record.ts';

export interface CommitLog {
  /** The offset of the next record. */
  readonly endOffset: Offset;
  /**
   * Resolves once all records are committed. Commits all or none. One call at a time. The first record must get the offset `at`, because
   * broker epochs are offsets.
   */
  append(records: readonly MetadataRecord[], at: Offset): Promise<unknown>;
  maybeSnapshot(image: MetadataImage): Promise<void>;
  close(): Promise<void>;
}
