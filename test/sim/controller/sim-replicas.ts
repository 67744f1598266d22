// Brokers with the logs of their replicas, as far as the controller depends on them: who has which records, who is in sync, and what is
// committed. A leader follows Kafka's rules. The high watermark is the end of the shortest log in the ISR, and stands still while the
// ISR is smaller than `min.insync.replicas`. A proposed ISR counts from the moment it is sent.

import type { BrokerId, Uuid } from '../../../common/base/brand.ts';

interface ReplicaLog {
  /** Each record is a number that no other record has. */
  records: number[];
  /** True if the end may have been lost, and no leader has confirmed the log since. */
  isSuspect: boolean;
}

export class SimBroker {
  readonly id: BrokerId;
  readonly rack: string | null;
  directory: Uuid;
  /** Undefined while the process is stopped. */
  process: { readonly incarnationId: Uuid; epoch: number; metadataOffset: number } | undefined;
  stoppedCleanly = true;
  readonly logs: Map<string, ReplicaLog> = new Map();

  constructor(id: BrokerId, rack: string | null, directory: Uuid) {
    this.id = id;
    this.rack = rack;
    this.directory = directory;
  }

  log(partition: string): ReplicaLog {
    let log = this.logs.get(partition);
    if (log === undefined) {
      log = { records: [], isSuspect: false };
      this.logs.set(partition, log);
    }
    return log;
  }
}

/** Returns the number of records that both logs begin with. */
export function commonLength(a: readonly number[], b: readonly number[]): number {
  const end = Math.min(a.length, b.length);
  // Records are unique, so logs with the same record at a position are equal up to there.
  for (let length = end; length > 0; length--) if (a[length - 1] === b[length - 1]) return length;
  return 0;
}

/** A follower removes what its leader does not have, and copies at most `count` records. */
export function fetchFrom(leader: ReplicaLog, follower: ReplicaLog, count: number): void {
  const from = commonLength(leader.records, follower.records);
  follower.records = leader.records.slice(0, from + count);
  if (follower.records.length === leader.records.length) follower.isSuspect = false;
}
