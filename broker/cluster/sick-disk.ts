// Connects the measurements of this node's disk with the parts that act on them: the health report, the quorum,
// and the roles of the partitions. docs/internals/sick-brokers.md has the design.

import type { Tasks } from '../../common/flow/tasks.ts';
import type { Disk } from '../../common/port/disk.ts';
import { LeaderLag } from '../core/raft/leader-lag.ts';
import { DiskProbe } from '../host/disk-watch/disk-probe.ts';
import { diskTickMs, DiskWatch } from '../host/disk-watch/disk-watch.ts';
import { WatchedDisk } from '../host/disk-watch/watched-disk.ts';
import type { NodeHealth } from '../host/node-health.ts';
import type { QuorumMetadata } from '../host/quorum/quorum-metadata.ts';
import type { BrokerPorts } from '../ports.ts';
import { NewerLeaders, type NewerLeadersOptions } from './newer-leaders.ts';

export interface SickDiskBroker extends NewerLeadersOptions {
  readonly health: NodeHealth;
  readonly quorum: QuorumMetadata;
  readonly directory: string;
  readonly isEnabled: () => boolean;
}

/** A controller whose commands wait for a stall of this length resigns, even if all disks may be stalled. */
const blockedMsMax = 5_000;
/** The default of `replica.lag.time.max.ms`. */
const unjudgedMsMax = 30_000;

export class SickDisk {
  /** All parts of the node must use this disk. */
  readonly disk: Disk;
  readonly watch: DiskWatch;
  readonly #lag = new LeaderLag();
  #broker: SickDiskBroker | undefined;
  #leaders: NewerLeaders | undefined;

  constructor({ clock, disk }: Pick<BrokerPorts, 'clock' | 'disk'>, tasks: Tasks) {
    this.watch = new DiskWatch(clock, tasks.child('disk watch'));
    // A start has no clients to send away, and does not know the dynamic settings yet.
    this.watch.isEnabled = () => false;
    this.disk = new WatchedDisk(disk, this.watch);
  }

  /** A controller of Apache Kafka or of release 0.3.0 reads no report. It must hear of a long stall as a failure. */
  get countsAsFailed(): boolean {
    const { watch } = this;
    return (
      watch.isStalled &&
      watch.pendingMs >= unjudgedMsMax &&
      this.#broker?.health.verdict.probesDisks === false
    );
  }

  /**
   * True if a stalled broker has no memory for more records, and knows of newer leaders. Back-pressure would
   * keep their producers here. So requests go on, and the partitions that it still leads refuse them.
   */
  get refusesAllWrites(): boolean {
    if (this.#leaders?.hasFoundAny !== true || !this.watch.isStalled) return false;
    const { pendingBytes, store } = this.#broker!.replicas;
    return pendingBytes >= store.backlog.bytesMax;
  }

  /** Call it when the logs are open. */
  connect(broker: SickDiskBroker): NewerLeaders {
    const { health, quorum, tasks } = broker;
    const { watch } = this;
    const probe = new DiskProbe(this.disk, watch, broker.directory);
    const leaders = new NewerLeaders(broker);
    this.#broker = broker;
    this.#leaders = leaders;
    health.disk = { report: () => watch.report(), probe: () => tasks.run(() => probe.run()) };
    quorum.node.raft.health = () => {
      if (watch.isStalled) return 'stalled';
      return quorum.hasJustResigned || health.ownDemotion !== undefined ? 'sick' : 'healthy';
    };
    health.onSessionLost = () => {
      if (broker.isEnabled()) leaders.askSoon();
    };
    watch.isEnabled = broker.isEnabled;
    watch.onTick = () => {
      if (watch.isStalled) leaders.askSoon();
      if (this.#holdsUp(quorum) && watch.isEnabled()) quorum.resign(watch.pendingMs >= blockedMsMax);
    };
    return leaders;
  }

  #holdsUp({ node, log, isIdleController }: QuorumMetadata): boolean {
    const { role, highWatermark = 0 } = node.raft;
    if (role !== 'leader') return false;
    const { flushedOffset, endOffset } = log.position;
    const { pendingMs } = this.watch;
    // The watch counts no time while a large write explains the wait.
    if (this.#lag.isSickAfter(pendingMs > 0 ? diskTickMs : 0, { flushedOffset, endOffset, highWatermark }))
      return true;
    return !isIdleController && pendingMs >= blockedMsMax;
  }
}
