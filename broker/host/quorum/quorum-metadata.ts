// The metadata of a cluster, as this node has it: the log, the node of the quorum, and the image of all committed records. While this
// node leads the quorum, it also runs the controller.
//
// Committed records get into the image in one of two ways:
//   - The controller of this node has decided them, and publishes its own images.
//   - Another node has. Then they are read from the log, and applied here.

import { assert } from '../../../common/base/assert.ts';
import {
  leaderEpoch,
  type LeaderEpoch,
  offset,
  type Offset,
  type TopicId,
} from '../../../common/base/brand.ts';
import type { ControllerCommandName, ControllerCommands } from '../../core/controller/controller.ts';
import type { ConfigOwner } from '../../core/config/config-cache.ts';
import { MetadataDelta } from '../../core/metadata/delta.ts';
import { mirrorVersion, walVersion } from '../../core/metadata/features.ts';
import { emptyImage } from '../../core/metadata/image.ts';
import { replaceImage } from '../../core/metadata/image-replacement.ts';
import type { Leadership } from '../../core/raft/leadership.ts';
import type { RaftTimeouts } from '../../core/raft/raft-node.ts';
import { type Voter, VoterSet } from '../../core/raft/voter-set.ts';
import { DiskError } from '../../../common/port/disk.ts';
import type { Endpoint } from '../../../common/port/network.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import type { BrokerPorts } from '../../ports.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { batchBytes, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import type { ActiveController } from '../controller/active-controller.ts';
import { BallotFile } from '../raft/ballot-file.ts';
import { voterHistoryOf } from '../raft/control-records.ts';
import { type ControllerGate, ProposalError } from '../controller/controller-gate.ts';
import { ControllerHost } from '../controller/controller-host.ts';
import { LeaderLog } from '../raft/leader-log.ts';
import { metadataRecordsIn } from '../metadata-log/metadata-batch.ts';
import { openMetadataFolder, type OpenedMetadataFolder } from '../metadata-log/metadata-folder.ts';
import { snapshotBytesDefault } from '../metadata-log/metadata-log.ts';
import { MetadataLogError } from '../metadata-log/metadata-log-error.ts';
import { readSnapshot, snapshotName, type SnapshotTools } from '../metadata-log/metadata-snapshot.ts';
import { MetadataPublisher } from '../metadata/metadata-view.ts';
import { QuorumNode } from '../raft/quorum-node.ts';
import { QuorumPeers } from '../raft/quorum-peers.ts';
import type { RaftLog } from '../metadata-log/raft-log.ts';
import { lineageIn } from '../../core/metadata/lineage.ts';
import type { LineageGate } from '../metadata/lineage-gate.ts';
import { leaderProblem } from '../raft/quorum-status.ts';

export interface QuorumMetadataOptions {
  readonly ports: BrokerPorts;
  readonly tasks: Tasks;
  /** The log directory that holds the folder of the metadata. */
  readonly logDirectory: string;
  readonly withoutReserve: boolean;
  readonly clusterId: string;
  readonly lineage: LineageGate;
  readonly self: Voter;
  /** True if this node is the first voter, in a cluster whose log has no voters yet. */
  readonly isFounder: boolean;
  /** The listener at which this node calls the others. */
  readonly listenerName?: string;
  /** Addresses of nodes that may know the leader. */
  readonly bootstrap: readonly Endpoint[];
  readonly timeouts: RaftTimeouts & { readonly requestMs: number };
  readonly owner: ConfigOwner;
  /** Bytes of records after a snapshot that trigger the next one (metadata.log.max.record.bytes.between.snapshots). */
  readonly snapshotBytes?: number;
  /** The metadata cannot be written or read any more. The broker should stop. */
  readonly onFatal: (error: Error) => void;
}

/** Maximum size of the records that are applied at once, unless one batch is larger. */
const applyBytesMax = 1 << 20;
/** Time for the pending commands when the node stops. */
const lastCommandsMs = 500;
/** A node that has resigned counts as sick for this time. A broker has its demotion by then. */
const resignedMs = 30_000;

export class QuorumMetadata implements ControllerGate, ActiveController {
  readonly node: QuorumNode;
  readonly log: RaftLog;
  readonly publisher: MetadataPublisher = new MetadataPublisher(emptyImage);
  readonly #options: QuorumMetadataOptions;
  readonly #tools: SnapshotTools;
  /**
   * Changes from the empty image, until this node has caught up. They may end with records that are not committed: those that were in the
   * log at the start.
   */
  #first: MetadataDelta | undefined;
  /** The image has all records below it. */
  #next: Offset;
  /** Epoch of the record before `#next`. */
  #epoch: LeaderEpoch;
  readonly #caughtUp = Promise.withResolvers<ReadonlySet<TopicId>>();
  #onActive: (isActive: boolean) => void = () => {};
  /** The quorum has made progress that is not applied yet. */
  #hasNews = false;
  #isApplying = false;
  #applying: Promise<void> | undefined;
  #controller: { readonly host: ControllerHost; readonly leadership: Leadership } | undefined;
  #isClosed = false;
  #resignedAt = -Infinity;
  /**
   * The offset at which `caudal.mirror.version` or `caudal.wal.version` has returned to 0. Nodes of Apache Kafka may join from then on, but
   * they fail at the record of the former level, and at the repeated TopicRecords of mirrored topics. So a snapshot replaces the log up to here.
   */
  #levelLoweredAt = -1;

  private constructor(options: QuorumMetadataOptions, folder: OpenedMetadataFolder) {
    const { ports, self, isFounder, clusterId, bootstrap, timeouts } = options;
    const { log, stored, tools, delta } = folder;
    this.#options = options;
    this.#tools = tools;
    this.log = log;
    this.#first = delta;
    this.#next = log.endOffset;
    this.#epoch = log.epoch;
    this.#updateStamp();
    this.publisher.subscribe(({ lastContainedOffset }, { features }) => {
      if ([mirrorVersion, walVersion].some((name) => features.changed.get(name) === 0))
        this.#levelLoweredAt = lastContainedOffset;
    });
    const voters = voterHistoryOf(stored, new VoterSet(isFounder ? [self] : []));
    this.node = new QuorumNode({
      ports,
      self,
      log,
      ballots: new BallotFile(ports.disk, tools.folder),
      voters,
      peers: new QuorumPeers({
        ports,
        clusterId,
        self,
        listenerName: options.listenerName,
        bootstrap,
        voters: () => voters.latest,
        requestTimeoutMs: timeouts.requestMs,
      }),
      timeouts,
      onProgress: () => this.#onProgress(),
      onFatal: (error) => this.#fail(error),
    });
  }

  /** Reads the log. Rejects with MetadataLogError when it is damaged, and with DiskError. */
  static async open(options: QuorumMetadataOptions): Promise<QuorumMetadata> {
    const { ports, logDirectory, withoutReserve } = options;
    const folder = await openMetadataFolder({ ...ports, logDirectory, withoutReserve });
    return new QuorumMetadata(options, folder);
  }

  /**
   * Joins the quorum. Resolves when the image has all records that are committed at that moment, with the ids of all topics that were
   * deleted. Rejects with MetadataLogError if this node is closed before. `onActive` is called when this node becomes the active controller,
   * and when it no longer is.
   */
  start(onActive: (isActive: boolean) => void): Promise<ReadonlySet<TopicId>> {
    this.#onActive = onActive;
    this.node.start();
    return this.#caughtUp.promise;
  }

  /** Tells why `start` has not resolved yet. */
  get startProblem(): string {
    return this.#options.lineage.problem ?? leaderProblem(this.node) ?? 'the metadata is not complete yet';
  }

  get isHere(): boolean {
    return this.#controller !== undefined;
  }

  /** The image has all records below this offset. Unlike the offset in the image, it also counts control records. */
  get appliedOffset(): Offset {
    // On the active controller, voter records do not advance `#next`. An idle controller has published all other records.
    return this.isIdleController ? this.log.endOffset : this.#next;
  }

  get confirmedAt(): number | undefined {
    const now = this.#options.ports.clock.monotonic();
    return this.#controller?.leadership.confirmedAt(this.node.raft.voters, now);
  }

  get leaderId(): number | undefined {
    return this.node.raft.leaderId;
  }

  /** Only the leader knows it. */
  readonly answersInQuorum = (id: number): boolean =>
    this.node.raft.leadership?.hears(id, this.#options.ports.clock.monotonic()) === true;

  endpoint(): Endpoint | undefined {
    return this.node.leader;
  }

  /** The quorum notices by itself that its leader is dead. */
  reportFailure(): void {}

  get isIdleController(): boolean {
    return this.#controller?.host.isIdle === true;
  }

  get hasJustResigned(): boolean {
    return this.#options.ports.clock.monotonic() - this.#resignedAt < resignedMs;
  }

  /**
   * Hands the leadership of a sick node over, without a write. Returns false if the others could not elect a leader.
   * If a long stall holds all heartbeats, it resigns even then: no verdict gets out, so the status would be green.
   */
  resign(isLongStall = false): boolean {
    const { clock, logger } = this.#options.ports;
    const { raft } = this.node;
    const isSilent = isLongStall && this.#controller?.host.holdsHeartbeats === true && raft.voters.size > 1;
    if (this.#isClosed || !(isSilent || raft.isReplaceable(clock.monotonic()))) return false;
    logger.warn('the active controller resigns, because this node is sick');
    this.#resignedAt = clock.monotonic();
    this.node.resign();
    return true;
  }

  /** Executes a command if this node is the active controller. */
  async propose<Name extends ControllerCommandName>(
    name: Name,
    command: ControllerCommands[Name]['command'],
  ): Promise<ControllerCommands[Name]['response']> {
    if (this.#controller === undefined)
      throw new ProposalError('not-controller', 'this node is not the active controller');
    return this.#controller.host.propose(name, command);
  }

  #onProgress(): void {
    const { leadership } = this.node.raft;
    if (this.#controller !== undefined && this.#controller.leadership !== leadership) {
      this.#controller = undefined;
      this.#onActive(false);
    }
    if (this.#isClosed || this.#controller !== undefined) return;
    this.#hasNews = true;
    if (!this.#isApplying) this.#applying = this.#applyNews();
  }

  async #applyNews(): Promise<void> {
    this.#isApplying = true;
    try {
      while (this.#hasNews && !this.isHere) {
        this.#hasNews = false;
        await this.#apply();
      }
    } catch (error) {
      this.#fail(error);
    }
    this.#isApplying = false;
  }

  /** Applies what is committed. Then starts the controller, if this node leads. */
  async #apply(): Promise<void> {
    const { raft } = this.node;
    for (;;) {
      const { highWatermark } = raft;
      if (this.#isClosed || highWatermark === undefined) return;
      if (this.log.position.startOffset > this.#next || !this.#isPartOfLog()) this.#loadSnapshot();
      if (this.#next < highWatermark) await this.#applyBatches(highWatermark);
      else if (this.#first === undefined) return this.#startController(highWatermark);
      else if (this.#next > highWatermark || !raft.isCaughtUp) return;
      else this.#publishFirst(this.#first);
    }
  }

  /** False if records were truncated that the image already has. They were not committed. */
  #isPartOfLog(): boolean {
    const { position } = this.log;
    return this.#next <= position.endOffset && position.epochBefore(this.#next) === this.#epoch;
  }

  /** Starts again from the newest snapshot. */
  #loadSnapshot(): void {
    const { snapshot } = this.log;
    const records = snapshot === undefined ? [] : readSnapshot(this.#tools, snapshotName(snapshot));
    const { endOffset, epoch } = snapshot ?? { endOffset: offset(0), epoch: leaderEpoch(0) };
    const delta = replaceImage(this.publisher.image(), [...records], offset(endOffset - 1));
    this.#next = endOffset;
    this.#epoch = epoch;
    if (this.#first === undefined) this.publisher.publish(delta.toImage(), delta);
    else this.#first = delta;
    this.#updateStamp();
  }

  #updateStamp(): void {
    const { lineage, clusterId, isFounder } = this.#options;
    const configs = this.#first?.configs.toImage() ?? this.publisher.image().configs;
    const applied = this.#next > 0 || isFounder ? lineageIn(configs) : undefined;
    lineage.update(clusterId, applied, { epoch: this.#epoch, endOffset: this.#next });
  }

  async #applyBatches(highWatermark: Offset): Promise<void> {
    const from = this.#next;
    const bytes = await this.log.read(from, applyBytesMax);
    // A snapshot of the leader has replaced the log.
    if (bytes.length === 0) return;
    const delta = this.#first ?? new MetadataDelta(this.publisher.image());
    let hasChanged = false;
    for (let start = 0; start < bytes.length; start += batchBytes(bytes, start)) {
      const end = offset(batchLastOffset(bytes, start) + 1);
      if (end > highWatermark) break;
      for (const { record, offset: at } of metadataRecordsIn(bytes, start)) {
        if (at < from) continue;
        delta.apply(record, at);
        hasChanged = true;
      }
      this.#next = end;
    }
    assert(this.#next > from, 'committed metadata is missing in the log');
    this.#epoch = this.log.position.epochBefore(this.#next);
    if (this.#first !== undefined) return this.#updateStamp();
    if (hasChanged) this.publisher.publish(delta.toImage(), delta);
    this.#updateStamp();
    this.#maybeSnapshot();
  }

  #maybeSnapshot(): void {
    const { snapshotBytes = snapshotBytesDefault } = this.#options;
    const image = this.publisher.image();
    const replacesLog = this.log.position.startOffset <= this.#levelLoweredAt;
    const isDue = replacesLog || this.log.bytesSinceSnapshot >= snapshotBytes;
    if (!isDue || image.transaction !== undefined) return;
    if (this.#tools.disk.untilResponsive?.() !== undefined) return;
    this.node.snapshot(image, this.#next, replacesLog).catch((error: unknown) => this.#fail(error));
  }

  #publishFirst(delta: MetadataDelta): void {
    this.#first = undefined;
    this.publisher.publish(delta.toImage(), delta);
    this.#caughtUp.resolve(delta.topics.removedIds);
  }

  /** A new leader decides only when its image has everything that is in its log. */
  #startController(highWatermark: Offset): void {
    const { raft } = this.node;
    const { leadership } = raft;
    if (leadership === undefined || highWatermark <= leadership.startOffset) return;
    if (this.log.endOffset > highWatermark) return;
    const { ports, owner } = this.#options;
    const { clock, timers, crc32c } = ports;
    const onCommitted = (end: Offset): void => {
      this.#next = end;
      this.#epoch = leadership.epoch;
      this.#updateStamp();
    };
    const log = new LeaderLog({
      node: this.node,
      log: this.log,
      leadership,
      clock,
      timers,
      crc32c,
      onCommitted,
      onPublished: () => this.#maybeSnapshot(),
    });
    const host = new ControllerHost({
      log,
      publisher: this.publisher,
      owner,
      clock,
      answersInQuorum: this.answersInQuorum,
      onFatal: (error) => this.#fail(error),
    });
    this.#controller = { host, leadership };
    this.#onActive(true);
  }

  #fail(error: unknown): void {
    if (this.#isClosed) return;
    const isExpected =
      error instanceof DiskError || error instanceof MetadataLogError || error instanceof ProtocolError;
    if (!isExpected) throw error;
    this.#caughtUp.reject(error);
    this.#options.onFatal(error);
  }

  /** Executes the pending commands, hands the leadership over, and closes the log. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    // Without a majority, nothing is committed any more.
    const commands = this.#controller?.host.close() ?? Promise.resolve();
    await this.#options.tasks.withTimeout(commands, lastCommandsMs);
    await this.node.handOver();
    this.#isClosed = true;
    this.node.stop();
    this.#caughtUp.reject(new MetadataLogError('failed', 'the metadata was closed'));
    this.#caughtUp.promise.catch(() => undefined);
    await this.#applying;
    await this.node.idle();
    await this.log.close();
  }
}
