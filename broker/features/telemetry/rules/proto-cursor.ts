// Reads the fields of one Protobuf message, one after another, without a copy.
//
// A library would decode the whole message in one call. One megabyte can hold half a million empty messages, so the caller must be able
// to pause, and to skip what it does not keep.

export class DamagedProtobufError extends Error {
  override readonly name = 'DamagedProtobufError';
}

export const wireType = { varint: 0, fixed64: 1, sized: 2, fixed32: 5 } as const;

/** The tag of a field, as `ProtoCursor.tag` has it. */
export const tagOf = (number: number, type: keyof typeof wireType): number => number * 8 + wireType[type];

const utf8 = new TextDecoder();

export class ProtoCursor {
  /** Number and wire type of the current field. */
  tag = 0;
  readonly #view: DataView;
  readonly #end: number;
  #at: number;
  /** The value of the current field begins here, and ends at `#at`. */
  #valueAt = 0;

  constructor(view: DataView, start = 0, end: number = view.byteLength) {
    this.#view = view;
    this.#at = start;
    this.#end = end;
  }

  /** Moves to the next field. Returns false at the end of the message. */
  next(): boolean {
    if (this.#at === this.#end) return false;
    this.tag = this.#varint();
    if (this.tag < 8 || this.tag >= 2 ** 32) throw new DamagedProtobufError('invalid field number');
    const type = this.tag & 7;
    const length = type === wireType.sized ? this.#varint() : 0;
    this.#valueAt = this.#at;
    if (type === wireType.varint) this.#varint();
    else if (type === wireType.sized) this.#at += length;
    else if (type === wireType.fixed64) this.#at += 8;
    else if (type === wireType.fixed32) this.#at += 4;
    else throw new DamagedProtobufError('invalid wire type');
    if (this.#at > this.#end) throw new DamagedProtobufError('a field is cut off');
    return true;
  }

  message(): ProtoCursor {
    return new ProtoCursor(this.#view, this.#valueAt, this.#at);
  }

  /** Returns undefined if the text is longer than `bytesMax`. */
  text(bytesMax: number): string | undefined {
    const length = this.#at - this.#valueAt;
    if (length > bytesMax) return undefined;
    return utf8.decode(new Uint8Array(this.#view.buffer, this.#view.byteOffset + this.#valueAt, length));
  }

  double(): number {
    return this.#view.getFloat64(this.#valueAt, true);
  }

  /** Integers above 2^53 are rounded, here and in `int64`. */
  sfixed64(): number {
    return this.#view.getInt32(this.#valueAt + 4, true) * 2 ** 32 + this.#view.getUint32(this.#valueAt, true);
  }

  int64(): number {
    // A negative number has ten bytes. Its inverted bits are small enough to be exact.
    const isNegative = this.#at - this.#valueAt === 10;
    let value = 0;
    for (let at = this.#at - (isNegative ? 2 : 1); at >= this.#valueAt; at--) {
      const bits = this.#view.getUint8(at) & 127;
      value = value * 128 + (isNegative ? 127 - bits : bits);
    }
    return isNegative ? -1 - value : value;
  }

  #varint(): number {
    let value = 0;
    for (let factor = 1; factor < 2 ** 70 && this.#at < this.#end; factor *= 128) {
      const byte = this.#view.getUint8(this.#at++);
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    throw new DamagedProtobufError('a number is cut off or too long');
  }
}
