// Reads a file of the write-ahead log sequentially and loads the next piece in advance. A group that spans two pieces is returned
// as one contiguous range. The buffers are small and reused, since allocating new ones costs more than the read.

import { assert } from '../../../common/base/assert.ts';
import { DiskError, type DiskFile } from '../../../common/port/disk.ts';

/** Bytes of a file. The byte at `position` is at `memory[at]`. */
export interface WalBytes {
  readonly memory: Uint8Array;
  readonly at: number;
}

/** Two buffers, each for one piece and the bytes that are carried over from the other. One reader can use them at a time. */
export class WalMemory {
  readonly #pieces: (Uint8Array | undefined)[] = [undefined, undefined];
  readonly pieceBytes: number;
  /** Maximum number of bytes that are carried over from one piece to the next. */
  readonly carriedBytesMax: number;

  /** `fileBytesMax` is the size of the largest file to read. */
  constructor(fileBytesMax: number = Infinity) {
    this.pieceBytes = Math.min(2 << 20, fileBytesMax);
    this.carriedBytesMax = Math.min(1 << 20, fileBytesMax);
  }

  piece(index: number): Uint8Array {
    return (this.#pieces[index] ??= new Uint8Array(this.carriedBytesMax + this.pieceBytes));
  }
}

export class WalReader {
  readonly #file: DiskFile;
  readonly #size: number;
  readonly #memory: WalMemory;
  /** Index of the current piece. The other one is being loaded. */
  #index = 0;
  #ahead: Promise<number> | undefined;
  /** The current piece has the bytes of the file from `#start` to `#end`. In the buffer they begin at `#from`. */
  #start = 0;
  #end = 0;
  #from: number;

  /** Reads up to `size`. The first call of `bytes` sets the start. */
  constructor(file: DiskFile, size: number, memory: WalMemory) {
    this.#file = file;
    this.#size = size;
    this.#memory = memory;
    this.#from = memory.carriedBytesMax;
  }

  /** Returns `length` bytes at `position`, valid until the next call. Positions must not decrease. Rejects with DiskError. */
  async bytes(position: number, length: number): Promise<WalBytes> {
    assert(
      position >= this.#start && position + length <= this.#size,
      'positions must not decrease, and must be below the size',
    );
    if (length > this.#memory.carriedBytesMax) return this.#readAlone(position, length);
    if (position > this.#end) await this.#goTo(position);
    while (this.#end < position + length) await this.#advance(position);
    return { memory: this.#memory.piece(this.#index), at: this.#from + position - this.#start };
  }

  /** Stops reading ahead, so that another reader can use the memory. */
  async stop(): Promise<void> {
    await this.#ahead?.catch(() => undefined);
    this.#ahead = undefined;
  }

  /** Reads a range that is larger than the carry-over into a new buffer. */
  async #readAlone(position: number, length: number): Promise<WalBytes> {
    const memory = new Uint8Array(length);
    await this.#file.read(memory, position);
    return { memory, at: 0 };
  }

  async #goTo(position: number): Promise<void> {
    await this.stop();
    this.#start = this.#end = position;
    this.#from = this.#memory.carriedBytesMax;
  }

  /** Switches to the next piece, puts the bytes from `position` on before it, and starts to load the piece after it. */
  async #advance(position: number): Promise<void> {
    const piece = this.#memory.piece(this.#index);
    const next = this.#memory.piece(1 - this.#index);
    const count = await (this.#ahead ?? this.#read(next));
    if (count === 0) throw new DiskError('io', this.#file.path, `the file ends before byte ${this.#size}`);
    const rest = this.#end - position;
    const end = this.#from + this.#end - this.#start;
    this.#from = this.#memory.carriedBytesMax - rest;
    next.set(piece.subarray(end - rest, end), this.#from);
    this.#start = position;
    this.#end += count;
    this.#index = 1 - this.#index;
    this.#ahead = this.#end < this.#size ? this.#read(piece) : undefined;
    // The call that needs this piece gets the error. Until then the rejection must not count as unhandled.
    this.#ahead?.catch(() => undefined);
  }

  #read(piece: Uint8Array): Promise<number> {
    const { pieceBytes, carriedBytesMax } = this.#memory;
    const length = Math.min(pieceBytes, this.#size - this.#end);
    return this.#file.read(piece.subarray(carriedBytesMax, carriedBytesMax + length), this.#end);
  }
}
