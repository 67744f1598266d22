// The records of `__share_group_state` in Kafka's format. A key starts with its 16-bit type, a value with its 16-bit version. A snapshot
// has the whole state of a share partition, and an update has a change since then. A snapshot without a value deletes the state.

import { withCopiedTags } from '../../../../../common/protocol/copied-tags.ts';
import {
  readShareSnapshotKey,
  writeShareSnapshotKey,
} from '../../../../../common/protocol/generated/record/share-snapshot-key.ts';
import {
  readShareSnapshotValue,
  type ShareSnapshotValue,
  writeShareSnapshotValue,
} from '../../../../../common/protocol/generated/record/share-snapshot-value.ts';
import {
  readShareUpdateValue,
  type ShareUpdateValue,
  writeShareUpdateValue,
} from '../../../../../common/protocol/generated/record/share-update-value.ts';
import { ProtocolError } from '../../../../../common/protocol/protocol-error.ts';
import type { Reader } from '../../../../../common/protocol/reader.ts';
import type { Writer } from '../../../../../common/protocol/writer.ts';
import type { SharePartitionKey } from './share-state.ts';

export type StateRecord =
  | { readonly type: 'snapshot'; readonly key: SharePartitionKey; readonly value: ShareSnapshotValue | null }
  | { readonly type: 'update'; readonly key: SharePartitionKey; readonly value: ShareUpdateValue };

const typeCode = { snapshot: 0, update: 1 } as const;
const version = 0;

/** The keys of snapshots and updates have the same fields, so one codec writes both. */
export function writeStateKey(writer: Writer, { type, key }: StateRecord): void {
  writer.int16(typeCode[type]);
  writeShareSnapshotKey(writer, key, version);
}

/** Returns false and writes nothing for a tombstone. */
export function writeStateValue(writer: Writer, record: StateRecord): boolean {
  if (record.value === null) return false;
  writer.int16(version);
  if (record.type === 'snapshot') writeShareSnapshotValue(writer, record.value, version);
  else writeShareUpdateValue(writer, record.value, version);
  return true;
}

/** Returns undefined for an unknown type. Throws ProtocolError. */
export function readStateRecord(keyReader: Reader, value: Reader | null): StateRecord | undefined {
  const code = keyReader.int16();
  if (code !== typeCode.snapshot && code !== typeCode.update) return undefined;
  const key = readShareSnapshotKey(keyReader, version);
  if (value === null) return code === typeCode.snapshot ? { type: 'snapshot', key, value } : undefined;
  const found = value.int16();
  if (found !== version) throw new ProtocolError(`share state has the unknown version ${found}`);
  // The machine keeps the tagged fields of a snapshot. They are copied, because the buffer of the reader may be reused.
  return code === typeCode.snapshot
    ? { type: 'snapshot', key, value: withCopiedTags(readShareSnapshotValue(value, version)) }
    : { type: 'update', key, value: readShareUpdateValue(value, version) };
}
