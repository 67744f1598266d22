// The records of `__consumer_offsets` in Kafka's formats. Key and value each start with a 16-bit version. The version of the key is the
// record type, and a null value is a tombstone. Records are written as in Kafka 4.4 and read in any version. A setting selects Kafka 3's
// version for offsets (`writeOldOffsetValue`).
//
// Unknown types are ignored: they belong to streams groups, or to a newer release.

import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import type { Writer } from '../../../common/protocol/writer.ts';
import {
  readGroupMetadataKey,
  writeGroupMetadataKey,
} from '../../../common/protocol/generated/record/group-metadata-key.ts';
import { groupMetadataValueSchema } from '../../../common/protocol/generated/record/group-metadata-value.ts';
import {
  readOffsetCommitKey,
  writeOffsetCommitKey,
} from '../../../common/protocol/generated/record/offset-commit-key.ts';
import {
  offsetCommitValueSchema,
  type OffsetCommitValue,
} from '../../../common/protocol/generated/record/offset-commit-value.ts';
import type { RecordSchema } from '../../../common/protocol/schema.ts';
import { consumerRecordSchemas, type RecordSchemas } from './consumer/consumer-records.ts';
import type { EpochRecord, GroupRecord, PendingOffsetRecord, StoredRecord } from './group-records.ts';
import { featureKind } from './feature-rules.ts';

const epochSchemas: Readonly<Record<string, RecordSchemas>> = {
  ...consumerRecordSchemas,
  ...featureKind.recordSchemas,
};
const epochTypeOfNumber = new Map(
  Object.entries(epochSchemas).map(([type, { key }]) => [key.typeId!, type as EpochRecord['type']]),
);
const isEpochRecord = (record: GroupRecord): record is EpochRecord =>
  Object.hasOwn(epochSchemas, record.type);

/** False for `PendingOffset` and `TransactionEnd`: they are in the log too, but as an offset commit in a transaction and as a marker. */
export function isStored(record: GroupRecord): record is StoredRecord {
  return record.type === 'OffsetCommit' || record.type === 'GroupMetadata' || isEpochRecord(record);
}

/** Returns the id of the group that the record belongs to. */
export function groupOf(record: StoredRecord | PendingOffsetRecord): string {
  return isEpochRecord(record) ? record.key.groupId : record.key.group;
}

const offsetCommitType = 1;
/** Same as `offsetCommitType`, from old Kafka brokers. */
const legacyOffsetCommitType = 0;
const groupMetadataType = 2;

const epochValueVersion = 0;
const groupMetadataVersion = 3;
/** The first version with tagged fields. */
const groupMetadataVersionWithTags = 4;
const offsetCommitVersion = 4;
/** The version that Kafka 3 writes. It has no tagged fields. */
const oldOffsetCommitVersion = 3;
/** The only version with an expiry time per offset. */
const offsetCommitVersionWithExpiry = 1;

export function writeRecordKey(writer: Writer, record: StoredRecord): void {
  if (isEpochRecord(record)) {
    const { key } = epochSchemas[record.type]!;
    writer.int16(key.typeId!);
    key.write(writer, record.key, 0);
  } else if (record.type === 'OffsetCommit') {
    writer.int16(offsetCommitType);
    writeOffsetCommitKey(writer, record.key, 0);
  } else {
    writer.int16(groupMetadataType);
    writeGroupMetadataKey(writer, record.key, 0);
  }
}

/** Returns false and writes nothing for a tombstone. */
export function writeRecordValue(writer: Writer, record: StoredRecord): boolean {
  if (record.value === null) return false;
  if (isEpochRecord(record)) {
    writer.int16(epochValueVersion);
    epochSchemas[record.type]!.value.write(writer, record.value, epochValueVersion);
  } else if (record.type === 'OffsetCommit') {
    const version = record.value.expireTimestamp === -1 ? offsetCommitVersion : offsetCommitVersionWithExpiry;
    writer.int16(version);
    offsetCommitValueSchema.write(writer, record.value, version);
    // The version with an expiry time has no tagged fields. So the value follows again, as in `writeOldOffsetValue`.
    if (version !== offsetCommitVersion && record.value.unknownTags !== undefined)
      writeRecordValue(writer, { ...record, value: { ...record.value, metadata: '', expireTimestamp: -1 } });
  } else {
    const hasTags = record.value.members.some(({ unknownTags }) => unknownTags !== undefined);
    const version = hasTags ? groupMetadataVersionWithTags : groupMetadataVersion;
    writer.int16(version);
    groupMetadataValueSchema.write(writer, record.value, version);
  }
  return true;
}

/**
 * Like `writeRecordValue`, but writes an offset in version 3, for programs such as Burrow that read the topic and do not know version 4.
 * Version 3 has no room for the topic id. So the value follows again in version 4, without its metadata. Other readers stop at the end of
 * version 3, and ignore these bytes.
 */
export function writeOldOffsetValue(writer: Writer, record: StoredRecord): boolean {
  if (record.type !== 'OffsetCommit' || record.value?.expireTimestamp !== -1)
    return writeRecordValue(writer, record);
  writer.int16(oldOffsetCommitVersion);
  offsetCommitValueSchema.write(writer, record.value, oldOffsetCommitVersion);
  return writeRecordValue(writer, { ...record, value: { ...record.value, metadata: '' } });
}

/** Also reads the values of `writeOldOffsetValue`, whatever the setting is now. */
function readOffsetValue(reader: Reader | null): OffsetCommitValue | null {
  const value = readValue(offsetCommitValueSchema, reader);
  if (value === null || reader?.remaining === 0) return value;
  const { metadata, expireTimestamp } = value;
  return { ...readValue(offsetCommitValueSchema, reader)!, metadata, expireTimestamp };
}

/**
 * True for the key of an offset commit. Its record has only text and numbers, so it keeps no reference to `bytes` once it is
 * parsed.
 */
export function isOffsetCommitKey(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === 0 && (bytes[at + 1] === offsetCommitType || bytes[at + 1] === legacyOffsetCommitType);
}

/** Returns undefined for an unknown type. Throws ProtocolError if a record of a known type is invalid. */
export function readRecord(key: Uint8Array, value: Uint8Array | null): StoredRecord | undefined {
  return recordFrom(new Reader(key), value === null ? null : new Reader(value));
}

/** Like `readRecord`, with readers at the start of key and value. */
export function recordFrom(reader: Reader, value: Reader | null): StoredRecord | undefined {
  const type = reader.int16();
  if (type === offsetCommitType || type === legacyOffsetCommitType) {
    const read = readOffsetCommitKey(reader, 0);
    return { type: 'OffsetCommit', key: read, value: readOffsetValue(value) };
  }
  if (type === groupMetadataType) {
    const read = readGroupMetadataKey(reader, 0);
    return { type: 'GroupMetadata', key: read, value: readValue(groupMetadataValueSchema, value) };
  }
  const epochType = epochTypeOfNumber.get(type);
  if (epochType === undefined) return undefined;
  const schemas = epochSchemas[epochType]!;
  const key = schemas.key.read(reader, 0);
  return { type: epochType, key, value: readValue(schemas.value, value) } as EpochRecord;
}

function readValue<Value>(schema: RecordSchema<Value>, reader: Reader | null): Value | null {
  if (reader === null) return null;
  const version = reader.int16();
  if (version < schema.minVersion || version > schema.maxVersion) {
    throw new ProtocolError(`version ${version} of ${schema.name} is not known`);
  }
  return schema.read(reader, version);
}
