// Limits the load that all mirrors together put on one broker, so that a backlog fills neither its memory nor its event loop.
//
// The records of producers wait behind the copied ones in the write-ahead log. So a copy keeps that queue short while producers write.

import type { Tasks } from '../../../../common/flow/tasks.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import type { DiskBacklog } from '../../../log/disk-backlog.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';

const diskBytesBesideProducersMax = 1 << 20;
/** With more bytes that wait for followers, the followers could fall out of the ISR. */
const uncommittedBytesMax = 64 << 20;
/** For the responses of all source brokers together. */
const responsesBytesMax = 32 << 20;
/** The estimated time for which the end of the turn writes copied batches. */
const writeMsPerByte = 2e-6;
const writeMsPerBatch = 2e-3;

interface LocalWrites extends Pick<ReplicaManager, 'pendingBytes' | 'producers'> {
  readonly store: { readonly backlog: Pick<DiskBacklog, 'bytesMax'> };
}

export class CopyLoad {
  readonly #replicas: LocalWrites;
  readonly #timers: Timers;
  readonly #tasks: Tasks;
  /** Copied bytes that the in-sync replicas do not have yet. */
  uncommittedBytes = 0;
  /** Fetches that are in flight, or whose responses are being handled. */
  runningFetches = 0;

  constructor(replicas: LocalWrites, timers: Timers, tasks: Tasks) {
    this.#replicas = replicas;
    this.#timers = timers;
    this.#tasks = tasks;
  }

  /** Copies leave half of the memory for waiting bytes to the producers. */
  get isDiskBehind(): boolean {
    return this.#replicas.pendingBytes >= this.#replicas.store.backlog.bytesMax / 2;
  }

  get areFollowersBehind(): boolean {
    return this.uncommittedBytes >= uncommittedBytesMax;
  }

  /** The size that the response to one of the running fetches may have. */
  get responseBytesShare(): number {
    return Math.floor(responsesBytesMax / this.runningFetches);
  }

  onWork(bytes: number, batches: number): void {
    if (this.#replicas.producers.areActive)
      this.#timers.budget.charge(bytes * writeMsPerByte + batches * writeMsPerBatch);
  }

  /** Resolves in a turn that has room for more work. */
  async untilTurnHasRoom(): Promise<void> {
    const timers = this.#timers;
    while (this.#delaysProducers()) if (!(await this.#tasks.sleep(1))) return;
    if (timers.budget.isSpent()) await timers.budget.nextSlice();
  }

  #delaysProducers(): boolean {
    // A queue that producers have filled by themselves must not stop the copy.
    const queuedBytes = Math.min(this.#replicas.pendingBytes, this.uncommittedBytes);
    return queuedBytes >= diskBytesBesideProducersMax && this.#replicas.producers.areActive;
  }
}
