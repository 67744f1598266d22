// Generated from common/protocol/schema/own-record/producer-handover.schema. Do not edit: change the schema, then `make generate`.
// The state of idempotent producers, as one leader passes it to another during a fold. Kafka does not have this record.

import type { RecordSchema } from '../../schema.ts';
import type { Reader, UnknownTag } from '../../reader.ts';
import type { Writer } from '../../writer.ts';

export interface ProducerHandoverBatch {
  baseSequence: number;
  lastSequence: number;
  baseOffset: number;
  unknownTags?: UnknownTag[];
}

export function producerHandoverBatch(fields: Partial<ProducerHandoverBatch> = {}): ProducerHandoverBatch {
  return { baseSequence: 0, lastSequence: 0, baseOffset: 0, ...fields };
}

export function readProducerHandoverBatch(reader: Reader, _version: number): ProducerHandoverBatch {
  const baseSequence: number = reader.int32();
  const lastSequence: number = reader.int32();
  const baseOffset: number = reader.int64();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ProducerHandoverBatch = { baseSequence, lastSequence, baseOffset };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeProducerHandoverBatch(writer: Writer, value: ProducerHandoverBatch, _version: number): void {
  writer.int32(value.baseSequence);
  writer.int32(value.lastSequence);
  writer.int64(value.baseOffset);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ProducerHandoverProducer {
  producerId: number;
  producerEpoch: number;
  /** Oldest first. */
  batches: ProducerHandoverBatch[];
  unknownTags?: UnknownTag[];
}

export function producerHandoverProducer(fields: Partial<ProducerHandoverProducer> = {}): ProducerHandoverProducer {
  return { producerId: 0, producerEpoch: 0, batches: [], ...fields };
}

export function readProducerHandoverProducer(reader: Reader, version: number): ProducerHandoverProducer {
  const producerId: number = reader.int64();
  const producerEpoch: number = reader.int16();
  let batches: ProducerHandoverBatch[] = [];
  {
    const count = reader.compactArrayLength();
    batches = reader.list(count, readProducerHandoverBatch, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ProducerHandoverProducer = { producerId, producerEpoch, batches };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeProducerHandoverProducer(writer: Writer, value: ProducerHandoverProducer, version: number): void {
  writer.int64(value.producerId);
  writer.int16(value.producerEpoch);
  {
    const items = value.batches;
    writer.compactArrayLength(items.length);
    writer.list(items, writeProducerHandoverBatch, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface ProducerHandover {
  producers: ProducerHandoverProducer[];
  unknownTags?: UnknownTag[];
}

export function producerHandover(fields: Partial<ProducerHandover> = {}): ProducerHandover {
  return { producers: [], ...fields };
}

export function readProducerHandover(reader: Reader, version: number): ProducerHandover {
  let producers: ProducerHandoverProducer[] = [];
  {
    const count = reader.compactArrayLength();
    producers = reader.list(count, readProducerHandoverProducer, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: ProducerHandover = { producers };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeProducerHandover(writer: Writer, value: ProducerHandover, version: number): void {
  {
    const items = value.producers;
    writer.compactArrayLength(items.length);
    writer.list(items, writeProducerHandoverProducer, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const producerHandoverSchema: RecordSchema<ProducerHandover> = {
  name: 'ProducerHandover',
  minVersion: 0,
  maxVersion: 0,
  read: readProducerHandover,
  write: writeProducerHandover,
};
