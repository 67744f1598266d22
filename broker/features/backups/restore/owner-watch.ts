// Decides if a restore may take the bucket from its present *owner*, the cluster that has written the newest restore point.
//
// The owner's signs of life are its heartbeat and its new points. Only their changes count, never their times:
//
//   no change for four intervals of the heartbeat     the owner is lost, and the restore goes on
//   one change                                        that may be the last put of a lost owner, so the wait begins again
//   two changes                                       the owner is alive
//
// An owner of release 0.2.0 has no heartbeat, so the wait lasts longer than the time between two of its points.
//
// A node that has seen the owner alive stops watching. It would otherwise take the bucket during the owner's next outage.

import type { ConfigCache } from '../../../core/config/config-cache.ts';
import { emptyImage } from '../../../core/metadata/image.ts';
import { ownerOfPoint } from '../../bucket/rules/point-key.ts';
import { type PointWriter, takeoverToken, writerOf } from '../../bucket/rules/point-writer.ts';
import { readHeartbeat } from '../../bucket/points/heartbeat.ts';
import type { SavedCluster } from '../points/saved-clusters.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';
import { imageOf } from '../../bucket/rules/point-format.ts';

export interface TakeoverOrder {
  /** A value of `caudal.remote.restore`. */
  readonly origin: string;
  /** The settings of this node. */
  readonly configs: ConfigCache;
  /** True for `caudal restore run`, which fails where a node waits for a confirmation. */
  readonly isCommand: boolean;
}

interface Signs {
  readonly owner: string | undefined;
  /** Changes with each heartbeat and each point. */
  readonly marks: string;
  readonly heartbeatMs: number;
}

interface Owner {
  /** Undefined for an owner of release 0.2.0 or earlier. */
  readonly writer: PointWriter | undefined;
  readonly pointIntervalMs: number;
}

const missedHeartbeats = 4;
/** A point of an owner without heartbeats may be this late, as after a change of its controller. */
const lateMsMax = 120_000;
const pollMsMax = 5_000;

export class OwnerWatch {
  readonly #run: RestoreRun;
  readonly #order: TakeoverOrder;
  readonly #cluster: SavedCluster;
  readonly #token: string;
  /** The signs at the end of the silence. Undefined if a person has confirmed the takeover. */
  #lastMarks: string | undefined;

  constructor(run: RestoreRun, order: TakeoverOrder, cluster: SavedCluster) {
    this.#run = run;
    this.#order = order;
    this.#cluster = cluster;
    this.#token = takeoverToken(cluster.clusterId, cluster.points.at(-1)!);
  }

  /** Resolves when the owner is lost or replaced, or a person has confirmed. Rejects with RestoreError and ObjectStoreError. */
  async untilFree(): Promise<void> {
    const { origin, configs } = this.#order;
    const { caudalRemoteRestoreTakeover, caudalRemoteOwnerName: ownName } = configs.brokerConfig(emptyImage);
    if (caudalRemoteRestoreTakeover === this.#token) return;
    const owner = await this.#readOwner();
    const name = owner.writer?.name ?? '';
    // A person who names the number of a point has seen its writer in the list.
    const checksName = origin === 'auto' || (ownName !== '' && !origin.includes('@'));
    if (checksName && name !== '' && name !== ownName)
      await this.#refuse(
        `${name} has written the restore point, and this cluster is ${ownName || 'unnamed'}`,
      );
    await this.#untilSilent(owner);
  }

  /** False if the bucket has another owner by now, or its owner has returned. The restore must then begin again. */
  async isStillFree(): Promise<boolean> {
    const signs = await this.#readSigns();
    return this.#isSameOwner(signs) && signs.marks === (this.#lastMarks ?? signs.marks);
  }

  #isSameOwner({ owner }: Signs): boolean {
    return owner === ownerOfPoint(this.#cluster.points.at(-1)!);
  }

  async #readOwner(): Promise<Owner> {
    const { clusterId, points } = this.#cluster;
    const { configs } = this.#order;
    for (const listed of points.toReversed()) {
      const point = await this.#run.pointsOf(clusterId).read(listed);
      if (point === undefined) continue;
      const pointIntervalMs = configs.brokerConfig(imageOf(point.metadata)).caudalRemoteIntervalMs;
      return { writer: writerOf(listed, point), pointIntervalMs };
    }
    return { writer: undefined, pointIntervalMs: configs.brokerConfig(emptyImage).caudalRemoteIntervalMs };
  }

  async #readSigns(): Promise<Signs> {
    const store = this.#run.pointsOf(this.#cluster.clusterId);
    const heartbeat = await readHeartbeat(store, this.#run.ports.crc32c);
    const newest = (await store.list()).at(-1);
    return {
      owner: newest && ownerOfPoint(newest),
      marks: `${heartbeat?.mark} ${newest?.key}`,
      heartbeatMs: heartbeat?.intervalMs ?? 0,
    };
  }

  async #untilSilent({ writer, pointIntervalMs }: Owner): Promise<void> {
    const run = this.#run;
    const { clock } = run.ports;
    const who = `the owner of the bucket${writer?.name ? `, ${writer.name},` : ''}`;
    let signs = await this.#readSigns();
    const silenceMs =
      writer === undefined
        ? pointIntervalMs + Math.min(lateMsMax, missedHeartbeats * pointIntervalMs)
        : missedHeartbeats * Math.max(writer.heartbeatMs, signs.heartbeatMs);
    let end = clock.monotonic() + silenceMs;
    const hint =
      writer === undefined
        ? `; it writes no heartbeat, so only its next restore point can tell. If you know that it is lost, ${this.#confirmation}`
        : '';
    run.step = () =>
      `watching if ${who} is alive: ${Math.max(0, Math.ceil((end - clock.monotonic()) / 1_000))} s left${hint}`;
    let changes = 0;
    for (let askedAt = -Infinity; askedAt < end && this.#isSameOwner(signs); ) {
      await run.calls.pause(Math.min(pollMsMax, silenceMs / 8));
      const { marks } = signs;
      const { outages } = run;
      askedAt = clock.monotonic();
      signs = await this.#readSigns();
      if (signs.marks !== marks && ++changes === 2 && this.#isSameOwner(signs))
        await this.#refuse(`${who} is alive`);
      // While the bucket fails, the owner can give no sign.
      if (signs.marks !== marks || run.outages > outages) end = clock.monotonic() + silenceMs;
    }
    this.#lastMarks = signs.marks;
  }

  get #confirmation(): string {
    return this.#order.isCommand
      ? `add --take-over ${this.#token}`
      : `start this node with caudal.remote.restore.takeover=${this.#token}`;
  }

  /** The Kubernetes operator reads the reason and the token from this text (`operator/broker-cluster/status/recovery-summary.ts`). */
  async #refuse(reason: string): Promise<never> {
    const { isCommand } = this.#order;
    const copy = isCommand
      ? 'name that bucket with --clone-from'
      : 'name that bucket in caudal.remote.clone.url';
    const text =
      `${reason}. For a copy, such as staging or a drill, ${copy}, and give the copy a prefix of its own. ` +
      `To take the bucket, which ends the uploads and restore points of its owner, ${this.#confirmation}`;
    if (isCommand) throw new RestoreError(text);
    return this.#run.hold(`the restore waits for a confirmation: ${text}`);
  }
}
