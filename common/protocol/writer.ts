// A cursor that encodes into a list of buffers. When a buffer is full, the writer continues in a new one. So written bytes never
// move, and positions stay valid. Record data is linked, not copied. `take` returns the parts in order, for one gathering write.
//
// A large message can be encoded in steps: `list` then leaves gaps between the parts, which are filled later.

import type { Uuid } from '../base/brand.ts';
import { largeVarlongBytes, type Long, setLargeLong } from '../base/long.ts';
import { uuidToBytes } from '../base/uuid.ts';
import { ProtocolError } from './protocol-error.ts';
import { stringBytesMax, type UnknownTag } from './reader.ts';
import type { Steps } from './steps/steps.ts';
import type { StreamPart } from '../port/file-ranges.ts';
import { assert } from '../base/assert.ts';

/** Encoded record batches: one buffer, or several consecutive ones. Only a Fetch response that a broker sends has ranges of files. */
export type RecordBytes = Uint8Array | readonly StreamPart[];

export function recordBytesLength(records: RecordBytes | null): number {
  if (records === null) return 0;
  if (records instanceof Uint8Array) return records.length;
  let length = 0;
  for (const part of records) length += part.length;
  return length;
}

/** Returns the buffers of records that have no range of a file. */
export function recordBuffers(records: RecordBytes | null): Uint8Array[] {
  const parts = [records ?? []].flat();
  assert(
    parts.every((part) => part instanceof Uint8Array),
    'the records are in memory',
  );
  return parts;
}

/** Returns record bytes as one array. It copies only if they are in several parts, which read responses never are. */
export function wholeRecordBytes(records: RecordBytes | null): Uint8Array {
  if (records === null) return new Uint8Array(0);
  if (records instanceof Uint8Array) return records;
  const whole = new Uint8Array(recordBytesLength(records));
  let at = 0;
  for (const part of recordBuffers(records)) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Smaller values are copied, since a copy costs less than one more part in a gathering write. In bytes. */
const linkBytesMin = 1024;
const encoder = new TextEncoder();

/** A list whose items are not written yet. */
interface ListGap {
  /** Number of parts before it. */
  readonly at: number;
  readonly items: readonly unknown[];
  writeItem(writer: Writer, item: unknown, version: number): void;
  readonly version: number;
}

export class Writer {
  readonly #bufferBytes: number;
  #buffer: Uint8Array;
  #view: DataView;
  /** Start of the bytes in the current buffer that are not yet in `#parts`. */
  #runStart = 0;
  #position = 0;
  #parts: StreamPart[] = [];
  #hasRanges = false;
  #partsBytes = 0;
  /** So many items may follow before lists leave gaps. Undefined without a limit. */
  #itemsLeft: number | undefined;
  #gaps: ListGap[] | undefined;
  #scratch: Writer | undefined;
  #shared: { readonly value: object; readonly bytes: Uint8Array } | undefined;

  constructor(bufferBytes = 4096) {
    this.#bufferBytes = bufferBytes;
    this.#buffer = new Uint8Array(bufferBytes);
    this.#view = new DataView(this.#buffer.buffer);
  }

  /** Size of a normal buffer. A value that is larger gets its own buffer. */
  get bufferBytes(): number {
    return this.#bufferBytes;
  }

  /** Bytes written since the last `take`. */
  get length(): number {
    return this.#partsBytes + this.#position - this.#runStart;
  }

  #closeRun(): void {
    if (this.#position > this.#runStart) {
      this.#parts.push(this.#buffer.subarray(this.#runStart, this.#position));
      this.#partsBytes += this.#position - this.#runStart;
      this.#runStart = this.#position;
    }
  }

  #room(count: number): number {
    const at = this.#position;
    if (at + count > this.#buffer.length) {
      this.#closeRun();
      this.#buffer = new Uint8Array(Math.max(count, this.#bufferBytes));
      this.#view = new DataView(this.#buffer.buffer);
      this.#runStart = 0;
      this.#position = count;
      return 0;
    }
    this.#position = at + count;
    return at;
  }

  /** Returns the written parts in order. The writer continues behind them in the same buffer and never changes them. */
  take(): Uint8Array[] {
    assert(!this.#hasRanges, 'the written parts are in memory');
    return this.takeWithRanges() as Uint8Array[];
  }

  /** True if a range of a file was linked since the last `take`. */
  get hasRanges(): boolean {
    return this.#hasRanges;
  }

  takeWithRanges(): StreamPart[] {
    this.#hasRanges = false;
    this.#closeRun();
    const parts = this.#parts;
    this.#shared = undefined;
    this.#itemsLeft = undefined;
    this.#gaps = undefined;
    this.#parts = [];
    this.#partsBytes = 0;
    return parts;
  }

  /** Starts again at the beginning of the buffer. All parts that `take` returned must be out of use. */
  rewind(): void {
    this.#hasRanges = false;
    this.#parts = [];
    this.#partsBytes = 0;
    this.#runStart = 0;
    this.#position = 0;
  }

  /** Returns everything that was written as one new byte array. */
  toBytes(): Uint8Array {
    const bytes = new Uint8Array(this.length);
    let at = 0;
    for (const part of this.take()) {
      bytes.set(part, at);
      at += part.length;
    }
    return bytes;
  }

  /** Reserves four bytes for the frame length. The returned function fills it in. */
  beginFrame(): () => void {
    const at = this.#room(4);
    const view = this.#view;
    const before = this.length;
    return () => view.setInt32(at, this.length - before);
  }

  bool(value: boolean): void {
    const at = this.#room(1);
    this.#view.setInt8(at, value ? 1 : 0);
  }

  int8(value: number): void {
    const at = this.#room(1);
    this.#view.setInt8(at, value);
  }

  int16(value: number): void {
    const at = this.#room(2);
    this.#view.setInt16(at, value);
  }

  uint16(value: number): void {
    const at = this.#room(2);
    this.#view.setUint16(at, value);
  }

  int32(value: number): void {
    const at = this.#room(4);
    this.#view.setInt32(at, value);
  }

  uint32(value: number): void {
    const at = this.#room(4);
    this.#view.setUint32(at, value);
  }

  int64(value: number): void {
    const at = this.#room(8);
    // Most values fit into 32 bits, and need no arithmetic with floats.
    if (value === (value | 0)) {
      this.#view.setInt32(at, value >> 31);
      this.#view.setInt32(at + 4, value);
      return;
    }
    if (value >= 2 ** 63) {
      this.#view.setInt32(at, 0x7fffffff);
      this.#view.setUint32(at + 4, 0xffffffff);
      return;
    }
    const high = Math.floor(value / 4294967296);
    this.#view.setInt32(at, high);
    this.#view.setUint32(at + 4, value - high * 4294967296);
  }

  long(value: Long): void {
    if (typeof value === 'number') return this.int64(value);
    const at = this.#room(8);
    setLargeLong(this.#buffer, at, value);
  }

  float64(value: number): void {
    const at = this.#room(8);
    this.#view.setFloat64(at, value);
  }

  uuid(value: Uuid): void {
    const at = this.#room(16);
    uuidToBytes(value, this.#buffer, at);
  }

  uvarint(value: number): void {
    while (value > 127) {
      const at = this.#room(1);
      this.#buffer[at] = (value % 128) + 128;
      value = Math.floor(value / 128);
    }
    const at = this.#room(1);
    this.#buffer[at] = value;
  }

  varint(value: number): void {
    this.uvarint(value >= 0 ? value * 2 : -value * 2 - 1);
  }

  varlong(value: Long): void {
    if (typeof value === 'number' && Math.abs(value) < 2 ** 52) this.varint(value);
    else this.raw(largeVarlongBytes(value));
  }

  raw(bytes: Uint8Array): void {
    const at = this.#room(bytes.length);
    this.#buffer.set(bytes, at);
  }

  /** Links `bytes` without a copy if they are large enough. */
  link(bytes: StreamPart): void {
    if (!(bytes instanceof Uint8Array)) this.#hasRanges = true;
    else if (bytes.length < linkBytesMin) return this.raw(bytes);
    this.#closeRun();
    this.#parts.push(bytes);
    this.#partsBytes += bytes.length;
  }

  /** Writes `value` with `write`. If the last call had the same object, its bytes are used again. */
  shared(value: object, write: (writer: Writer) => void): void {
    if (this.#shared?.value !== value) {
      const writer = new Writer();
      write(writer);
      this.#shared = { value, bytes: writer.toBytes() };
    }
    this.raw(this.#shared.bytes);
  }

  #asciiLength(text: string): number {
    const length = text.length;
    if (length > 64) return -1;
    for (let index = 0; index < length; index++) if (text.charCodeAt(index) > 127) return -1;
    return length;
  }

  #ascii(text: string): void {
    const at = this.#room(text.length);
    for (let index = 0; index < text.length; index++) this.#buffer[at + index] = text.charCodeAt(index);
  }

  string(text: string): void {
    const length = this.#asciiLength(text);
    if (length >= 0) {
      this.int16(length);
      return this.#ascii(text);
    }
    const bytes = encoder.encode(text);
    if (bytes.length > stringBytesMax)
      throw new ProtocolError(`a string of ${bytes.length} bytes is too long`);
    this.int16(bytes.length);
    this.raw(bytes);
  }

  stringOrNull(text: string | null): void {
    if (text === null) this.int16(-1);
    else this.string(text);
  }

  compactString(text: string): void {
    const length = this.#asciiLength(text);
    if (length >= 0) {
      this.uvarint(length + 1);
      return this.#ascii(text);
    }
    const bytes = encoder.encode(text);
    if (bytes.length > stringBytesMax)
      throw new ProtocolError(`a string of ${bytes.length} bytes is too long`);
    this.uvarint(bytes.length + 1);
    this.raw(bytes);
  }

  compactStringOrNull(text: string | null): void {
    if (text === null) this.uvarint(0);
    else this.compactString(text);
  }

  blob(bytes: Uint8Array): void {
    this.int32(bytes.length);
    this.raw(bytes);
  }

  blobOrNull(bytes: Uint8Array | null): void {
    if (bytes === null) this.int32(-1);
    else this.blob(bytes);
  }

  compactBlob(bytes: Uint8Array): void {
    this.uvarint(bytes.length + 1);
    this.raw(bytes);
  }

  compactBlobOrNull(bytes: Uint8Array | null): void {
    if (bytes === null) this.uvarint(0);
    else this.compactBlob(bytes);
  }

  #linkAll(records: RecordBytes): void {
    if (records instanceof Uint8Array) this.link(records);
    else for (const part of records) this.link(part);
  }

  records(records: RecordBytes): void {
    this.int32(recordBytesLength(records));
    this.#linkAll(records);
  }

  recordsOrNull(records: RecordBytes | null): void {
    if (records === null) this.int32(-1);
    else this.records(records);
  }

  compactRecords(records: RecordBytes): void {
    this.uvarint(recordBytesLength(records) + 1);
    this.#linkAll(records);
  }

  compactRecordsOrNull(records: RecordBytes | null): void {
    if (records === null) this.uvarint(0);
    else this.compactRecords(records);
  }

  arrayLength(count: number): void {
    this.int32(count);
  }

  compactArrayLength(count: number): void {
    this.uvarint(count + 1);
  }

  /** Writes the elements of an array, whose length was just written. */
  list<Item>(
    items: readonly Item[],
    writeItem: (writer: Writer, item: Item, version: number) => void,
    version: number,
  ): void {
    if (this.#itemsLeft !== undefined) {
      if (items.length > this.#itemsLeft) {
        this.#closeRun();
        // The owner of the array may change it, but its length is already written.
        (this.#gaps ??= []).push({ at: this.#parts.length, items: items.slice(), writeItem, version });
        return;
      }
      this.#itemsLeft -= items.length;
    }
    for (const item of items) writeItem(this, item, version);
  }

  /** Until `remainingSteps`, lists write at most `count` items in all. */
  limitItems(count: number | undefined): void {
    this.#itemsLeft = count;
  }

  /** Returns the steps that write the lists beyond the limit, or undefined if there are none. Write nothing else until they have ended. */
  remainingSteps(itemsPerStep = 128): Steps | undefined {
    const gaps = this.#gaps;
    this.#gaps = undefined;
    this.#itemsLeft = undefined;
    return gaps && this.#fill(gaps, itemsPerStep);
  }

  *#fill(gaps: readonly ListGap[], itemsPerStep: number): Steps {
    this.#closeRun();
    const first = gaps[0]!.at;
    const later = this.#parts.splice(first);
    this.#partsBytes -= recordBytesLength(later);
    let linked = 0;
    for (const gap of gaps) {
      while (linked < gap.at - first) this.link(later[linked++]!);
      for (const item of gap.items) {
        this.limitItems(itemsPerStep);
        gap.writeItem(this, item, gap.version);
        const inner = this.remainingSteps(itemsPerStep);
        if (inner === undefined) yield;
        else yield* inner;
      }
    }
    this.#linkAll(later.slice(linked));
  }

  /** Returns a writer for the value of a tagged field, because the size must be written before the value. */
  beginTag(): Writer {
    this.#scratch ??= new Writer(256);
    this.#scratch.rewind();
    return this.#scratch;
  }

  endTag(tag: number, value: Writer): void {
    this.uvarint(tag);
    this.uvarint(value.length);
    for (const part of value.take()) this.raw(part);
  }

  /**
   * Writes the unknown tagged fields from index `from` whose tag is below `end`. Returns the index of the first remaining field.
   */
  unknownTags(tags: readonly UnknownTag[] | undefined, from: number, end: number): number {
    if (tags === undefined) return from;
    let index = from;
    for (; index < tags.length && tags[index]!.tag < end; index++) {
      const field = tags[index]!;
      this.uvarint(field.tag);
      this.uvarint(field.bytes.length);
      this.raw(field.bytes);
    }
    return index;
  }
}
