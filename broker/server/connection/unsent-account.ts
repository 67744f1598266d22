// The memory of the responses of one connection, from the read of their records until the client has taken them.
// It counts the bytes themselves, their encrypted slice, and their copy in the kernel.

import type { Clock } from '../../../common/port/clock.ts';
import type { Stream } from '../../../common/port/network.ts';
import type { ClientKey } from '../../budget/client-key.ts';

/** Smaller responses never wait. They are counted each time that they add up to this size. */
export const smallResponseBytes: number = 64 << 10;
/** The default of Linux for the largest send buffer. */
const kernelBytesMax = 4 << 20;
const encryptedBytesMax = 256 << 10;

export interface ChargedConnection {
  readonly clientKey: ClientKey;
  closeFrozen(reason: string): void;
}

export interface UnsentLedger {
  readonly clock: Clock;
  onChange(account: UnsentAccount, addedBytes: number): void;
}

export class UnsentAccount {
  readonly connection: ChargedConnection;
  readonly #stream: Stream;
  readonly #ledger: UnsentLedger;
  heldBytes = 0;
  /** The last time at which the client was seen to read, or had nothing to read. */
  progressAt = 0;
  /** A client that asks again has read a response. So it is less likely to be frozen than a new one. */
  hasFetched = false;
  isClosed = false;
  /** True if the latest large response has no records, as for Metadata. */
  hasOtherResponse = false;
  #hasReadSinceWrite = false;
  #readBytes = 0;
  #writtenBytes = 0;
  #kernelBytes = 0;
  /** The bytes in the stream and in the kernel at the last measurement. */
  #untakenBytes = 0;

  constructor(connection: ChargedConnection, stream: Stream, ledger: UnsentLedger) {
    this.connection = connection;
    this.#stream = stream;
    this.#ledger = ledger;
  }

  /** A negative amount releases records. */
  addRead(bytes: number): void {
    this.#readBytes += bytes;
    if (bytes > 0) {
      this.#hasReadSinceWrite = true;
      this.hasOtherResponse = false;
    }
    this.#update();
  }

  onWrite(bytes: number): void {
    this.#writtenBytes += bytes;
    this.hasOtherResponse = !this.#hasReadSinceWrite;
    this.#hasReadSinceWrite = false;
    this.#update();
  }

  onWritten(bytes: number): void {
    this.#writtenBytes -= bytes;
    this.#untakenBytes = 0;
    this.measure();
  }

  measure(): void {
    this.#kernelBytes = this.isClosed ? 0 : (this.#stream.kernelBytes?.() ?? 0);
    const untakenBytes = this.#kernelBytes + this.#stream.queuedBytes();
    if (untakenBytes === 0 || untakenBytes !== this.#untakenBytes)
      this.progressAt = this.#ledger.clock.monotonic();
    this.#untakenBytes = untakenBytes;
    this.#update();
  }

  #update(): void {
    const bytes = Math.max(this.#readBytes, this.#writtenBytes);
    const inKernel = Math.max(this.#kernelBytes, Math.min(bytes, kernelBytesMax));
    const addedBytes = bytes + Math.min(bytes, encryptedBytesMax) + inKernel - this.heldBytes;
    this.heldBytes += addedBytes;
    if (addedBytes !== 0) this.#ledger.onChange(this, addedBytes);
  }
}
