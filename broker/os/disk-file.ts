// One open file. `create-durable` opens a second descriptor with O_DSYNC, and with O_DIRECT if the file system supports it. A
// durable write then takes one system call and one device round trip, without a copy into the page cache. Bytes that are not
// aligned for O_DIRECT use a third, buffered O_DSYNC descriptor, which is opened when it is first needed.
//
// On macOS, O_DSYNC leaves the bytes in the cache of the drive. So a durable write is followed by `fdatasync`, for which libuv uses F_FULLFSYNC.

import * as fs from 'node:fs';
import { assert } from '../../common/base/assert.ts';
import { DiskError, type DiskFile, type OpenMode, type ReadListener } from '../../common/port/disk.ts';
import { blockBytes, isAligned } from './aligned-memory.ts';
import { withoutFirstBytes } from '../../common/os/byte-lists.ts';
import { type AppendedFile, deviceWaits } from './device-waits.ts';
import { withDiskErrors, errnoOf, callInThreadPool } from './disk-errors.ts';
import type { DirectWrite, QuickWrites } from './quick-writes.ts';
import { closeDescriptor, openDescriptor } from './spare-descriptors.ts';
import { readDirect } from './uncached-read.ts';

const { O_RDONLY, O_RDWR, O_CREAT, O_DSYNC, O_DIRECT } = fs.constants;

const flagsOf: Readonly<Record<OpenMode, number>> = {
  read: O_RDONLY,
  write: O_RDWR,
  create: O_RDWR | O_CREAT,
  'create-durable': O_RDWR | O_CREAT,
};

const smallWriteBytesMax = 8192;
/** A broker that seldom writes does not load the code for quick writes. */
let smallWritesUntilLoad = 100;
const smallWritesUntilRetry = 10_000;
let quickWrites: QuickWrites | undefined;

async function loadQuickWrites(): Promise<void> {
  const kernel = (await import('./linux-aio.ts')).openLinuxAio();
  quickWrites = kernel && new (await import('./quick-writes.ts')).QuickWrites(kernel, writeInThreadPool);
}

const writeInThreadPool = ({ descriptor, bytes, position }: DirectWrite): Promise<number> =>
  new Promise((resolve, reject) => {
    fs.write(descriptor, bytes, 0, bytes.byteLength, position, (error, written) =>
      error === null ? resolve(written) : reject(error),
    );
  });

function writeDirect(write: DirectWrite): Promise<number> {
  // A sync keeps the device busy, so no write is quick meanwhile.
  if (write.bytes.byteLength > smallWriteBytesMax || deviceWaits.isSyncing) return writeInThreadPool(write);
  // If the load fails, the thread pool goes on with all writes until the next attempt.
  if (--smallWritesUntilLoad === 0)
    loadQuickWrites().catch(() => (smallWritesUntilLoad = smallWritesUntilRetry));
  return quickWrites?.write(write) ?? writeInThreadPool(write);
}

export interface BorrowedDescriptor {
  readonly descriptor: number;
  release(): void;
}

export class NodeDiskFile implements DiskFile, AppendedFile {
  readonly path: string;
  readonly #descriptor: number;
  readonly #usesDataSync: boolean;
  #direct: number | undefined;
  #directWorks = true;
  #dataSync: number | undefined;
  #inFlight = 0;
  #closed = false;
  #onRead: ReadListener | undefined;

  constructor(path: string, mode: OpenMode) {
    this.path = path;
    this.#usesDataSync = mode === 'create-durable' && process.platform !== 'darwin';
    this.#descriptor = withDiskErrors(path, () => openDescriptor(path, flagsOf[mode], 0o644));
    if (this.#usesDataSync) this.#openDirect();
  }

  size(): number {
    this.#assertOpen();
    return withDiskErrors(this.path, () => fs.fstatSync(this.#descriptor)).size;
  }

  modifiedMs(): number {
    this.#assertOpen();
    return withDiskErrors(this.path, () => fs.fstatSync(this.#descriptor)).mtimeMs;
  }

  setModifiedMs(timeMs: number): void {
    this.#assertOpen();
    withDiskErrors(this.path, () => fs.futimesSync(this.#descriptor, timeMs / 1000, timeMs / 1000));
  }

  writeSync(buffers: readonly Uint8Array[], position: number): void {
    this.#assertOpen();
    if (position > 0) deviceWaits.lastAppended = this;
    let total = 0;
    for (const buffer of buffers) total += buffer.byteLength;
    withDiskErrors(this.path, () => {
      let written = this.#writeOnce(buffers, position);
      while (written < total) {
        const count = this.#writeOnce(withoutFirstBytes(buffers, written), position + written);
        if (count === 0) throw new DiskError('io', this.path, 'write made no progress');
        written += count;
      }
    });
  }

  async writeDurable(bytes: Uint8Array, position: number): Promise<void> {
    this.#assertOpen();
    this.#inFlight++;
    deviceWaits.onWrite(1);
    try {
      if (!this.#usesDataSync) {
        await this.#writeAll(this.#descriptor, bytes, position);
        await callInThreadPool(this.path, (done) => fs.fdatasync(this.#descriptor, done));
      } else if (
        this.#direct !== undefined &&
        this.#directWorks &&
        position % blockBytes === 0 &&
        isAligned(bytes)
      ) {
        await this.#writeDirect(this.#direct, bytes, position);
      } else {
        await this.#writeAll(this.#openDataSync(), bytes, position);
      }
    } finally {
      deviceWaits.onWrite(-1);
      this.#endCall();
    }
  }

  readSync(into: Uint8Array, position: number): number {
    this.#assertOpen();
    this.#onRead?.(position, into.byteLength);
    return withDiskErrors(this.path, () => {
      let total = 0;
      while (total < into.byteLength) {
        const left = into.byteLength - total;
        const count = fs.readSync(this.#descriptor, into, total, left, position + total);
        if (count === 0) break;
        total += count;
      }
      return total;
    });
  }

  async readUncached(into: Uint8Array, position: number): Promise<number> {
    this.#assertOpen();
    this.#inFlight++;
    try {
      const count = await readDirect({ descriptor: this.#descriptor, path: this.path }, into, position);
      return count ?? (await this.#read(into, position));
    } finally {
      this.#endCall();
    }
  }

  read(into: Uint8Array, position: number): Promise<number> {
    this.#assertOpen();
    return this.#read(into, position);
  }

  async #read(into: Uint8Array, position: number): Promise<number> {
    this.#onRead?.(position, into.byteLength);
    this.#inFlight++;
    try {
      let total = 0;
      while (total < into.byteLength) {
        const left = into.byteLength - total;
        const count = await callInThreadPool<number>(this.path, (done) =>
          fs.read(this.#descriptor, into, total, left, position + total, done),
        );
        if (count === 0) break;
        total += count;
      }
      return total;
    } finally {
      this.#endCall();
    }
  }

  watchReads(listener: ReadListener): void {
    this.#onRead = listener;
  }

  truncate(size: number): void {
    this.#assertOpen();
    withDiskErrors(this.path, () => fs.ftruncateSync(this.#descriptor, size));
  }

  async sync(): Promise<void> {
    this.#assertOpen();
    this.#inFlight++;
    try {
      await deviceWaits.sync(callInThreadPool(this.path, (done) => fs.fdatasync(this.#descriptor, done)));
    } finally {
      this.#endCall();
    }
  }

  async touch(): Promise<void> {
    this.#inFlight++;
    // With -1 the owner stays, and so does the modification time. An error shows at the next write.
    await new Promise((resolve) => fs.fchown(this.#descriptor, -1, -1, resolve));
    try {
      this.#endCall();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }

  /** For another thread. The descriptor stays open until its release, also after `close`. */
  borrow(): BorrowedDescriptor {
    this.#assertOpen();
    this.#inFlight++;
    let isReleased = false;
    const release = (): void => {
      assert(!isReleased, 'a descriptor is released once');
      isReleased = true;
      try {
        this.#endCall();
      } catch (error) {
        // The owner has closed the file, so nobody waits for this error.
        if (!(error instanceof DiskError)) throw error;
      }
    };
    return { descriptor: this.#descriptor, release };
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (deviceWaits.lastAppended === this) deviceWaits.lastAppended = undefined;
    if (this.#inFlight === 0) this.#closeDescriptors();
  }

  #writeOnce(buffers: readonly Uint8Array[], position: number): number {
    if (buffers.length === 1) {
      const only = buffers[0] as Uint8Array;
      return fs.writeSync(this.#descriptor, only, 0, only.byteLength, position);
    }
    return buffers.length === 0 ? 0 : fs.writevSync(this.#descriptor, buffers, position);
  }

  async #writeAll(descriptor: number, bytes: Uint8Array, position: number): Promise<void> {
    let total = 0;
    while (total < bytes.byteLength) {
      const left = bytes.byteLength - total;
      const count = await callInThreadPool<number>(this.path, (done) =>
        fs.write(descriptor, bytes, total, left, position + total, done),
      );
      if (count === 0) throw new DiskError('io', this.path, 'write made no progress');
      total += count;
    }
  }

  async #writeDirect(descriptor: number, bytes: Uint8Array, position: number): Promise<void> {
    let count: number;
    try {
      // The error is not converted yet, because EINVAL (wrong alignment) must be distinguished from a device error.
      count = await writeDirect({ descriptor, bytes, position });
    } catch (error) {
      if (errnoOf(error) !== 'EINVAL') return withDiskErrors(this.path, () => rethrow(error));
      // The device rejects this memory or block size, and nothing was written. From now on, writes are buffered.
      this.#directWorks = false;
      count = 0;
    }
    if (count < bytes.byteLength) {
      await this.#writeAll(this.#openDataSync(), bytes.subarray(count), position + count);
    }
  }

  #openDirect(): void {
    try {
      this.#direct = openDescriptor(this.path, O_RDWR | O_DSYNC | O_DIRECT);
    } catch (error) {
      // Some file systems (tmpfs of old kernels, overlays) do not support O_DIRECT.
      if (errnoOf(error) === 'EINVAL') return;
      closeDescriptor(this.#descriptor);
      withDiskErrors(this.path, () => rethrow(error));
    }
  }

  #openDataSync(): number {
    this.#dataSync ??= withDiskErrors(this.path, () => openDescriptor(this.path, O_RDWR | O_DSYNC));
    return this.#dataSync;
  }

  #assertOpen(): void {
    assert(!this.#closed, 'file is closed');
  }

  #endCall(): void {
    this.#inFlight--;
    if (this.#closed && this.#inFlight === 0) this.#closeDescriptors();
  }

  #closeDescriptors(): void {
    for (const descriptor of [this.#descriptor, this.#direct, this.#dataSync]) {
      if (descriptor !== undefined) withDiskErrors(this.path, () => closeDescriptor(descriptor));
    }
  }
}

const rethrow = (error: unknown): never => {
  throw error;
};
