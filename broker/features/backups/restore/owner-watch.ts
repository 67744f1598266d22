// Makes a restore wait until the cluster that owns the bucket is lost. This file polls the bucket, and tells the administrator how to
// confirm a takeover. `../rules/restore/owner-silence.ts` judges the polls.
//
// A node that has seen the owner alive stops watching. It would otherwise take the bucket during the owner's next outage.

import { assert } from '../../../../common/base/assert.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import { emptyImage } from '../../../core/metadata/image.ts';
import { heartbeatKey, readHeartbeat } from '../../bucket/points/heartbeat.ts';
import { isoTime } from '../../bucket/rules/iso-time.ts';
import { imageOf } from '../../bucket/rules/point-format.ts';
import { ownerOfPoint } from '../../bucket/rules/point-key.ts';
import { takeoverToken, writerOf } from '../../bucket/rules/point-writer.ts';
import { mayBeLeftover } from '../rules/restore/leftover-number.ts';
import { originNameOf } from '../rules/restore/origin-name.ts';
import {
  afterPoll,
  beginSilence,
  isForeignWriter,
  type OwnerSigns,
  type WatchedOwner,
} from '../rules/restore/owner-silence.ts';
import type { ChosenPoint } from '../rules/restore/plan-draft.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';

export interface TakeoverOrder {
  /** A value of `caudal.remote.restore`. */
  readonly origin: string;
  /** The settings of this node. */
  readonly configs: ConfigCache;
  /** True for `caudal restore run`, which fails where a node waits for a confirmation. */
  readonly isCommand: boolean;
}

/** The reason why the restore may take the bucket. */
type TakeoverGround =
  | { readonly kind: 'none' }
  | { readonly kind: 'confirmed' }
  /** `fingerprint` is that of the owner's signs at the end of the watch. */
  | { readonly kind: 'watched'; readonly fingerprint: string };

const pollMsMax = 5_000;

export class OwnerWatch {
  readonly #run: RestoreRun;
  readonly #order: TakeoverOrder;
  readonly #cluster: ChosenPoint;
  readonly #token: string;
  readonly #ownerName: string;
  #ground: TakeoverGround = { kind: 'none' };

  constructor(run: RestoreRun, order: TakeoverOrder, cluster: ChosenPoint) {
    this.#run = run;
    this.#order = order;
    this.#cluster = cluster;
    this.#ownerName = ownerOfPoint(cluster.points.at(-1)!);
    this.#token = takeoverToken(cluster.clusterId, cluster.points.at(-1)!);
  }

  /** Resolves when the owner is lost or replaced, or a person has confirmed. Rejects with RestoreError and ObjectStoreError. */
  async untilFree(): Promise<void> {
    const { origin, configs } = this.#order;
    const { caudalRemoteRestoreTakeover, caudalRemoteOwnerName: ownName } = configs.brokerConfig(emptyImage);
    if (caudalRemoteRestoreTakeover === this.#token) {
      this.#ground = { kind: 'confirmed' };
      return;
    }
    const owner = await this.#readOwner();
    const name = owner.writer?.name ?? '';
    if (isForeignWriter(name, ownName, origin))
      await this.#refuse(
        `${name} has written the restore point, and this cluster is ${ownName || 'unnamed'}`,
      );
    this.#ground = { kind: 'watched', fingerprint: await this.#untilSilent(owner) };
    await this.#refuseLeftoverTime();
    await this.#refuseLeftoverNumber();
  }

  /**
   * A time that stays in the settings after its restore would also apply after the next loss, and give up all records since. Nothing
   * tells it from a new wish, so a person must confirm. The time of a command is never left over.
   */
  async #refuseLeftoverTime(): Promise<void> {
    const { time } = originNameOf(this.#order.origin);
    const newest = this.#cluster.points.at(-1)!;
    if (time === undefined || this.#order.isCommand || newest.generation === 0) return;
    await this.#refuse(
      `the cluster was restored before, so the time ${time} may be left from that restore. A confirmation gives up all records after that time. ` +
        `For the newest point, of ${isoTime(newest.timeMs)}, remove the time from caudal.remote.restore, or from restoreFromBucket on Kubernetes`,
    );
  }

  /** The same for the number of a point. The bucket tells most new wishes from a leftover. */
  async #refuseLeftoverNumber(): Promise<void> {
    const { number } = originNameOf(this.#order.origin);
    if (number === undefined || this.#order.isCommand || !mayBeLeftover(this.#cluster)) return;
    await this.#refuse(
      `the cluster was restored after point ${number}, and has written newer points, so @${number} may be left from that restore. A confirmation gives up the records since then. ` +
        `For the newest point, of ${isoTime(this.#cluster.points.at(-1)!.timeMs)}, remove @${number} from caudal.remote.restore, or from restoreFromBucket on Kubernetes`,
    );
  }

  /** False if the bucket has another owner by now, or its owner has returned. The restore must then begin again. */
  async isStillFree(): Promise<boolean> {
    const ground = this.#ground;
    assert(ground.kind !== 'none', 'a restore takes the bucket only after a watch or a confirmation');
    const { owner, fingerprint } = await this.#readSigns();
    return owner === this.#ownerName && (ground.kind === 'confirmed' || fingerprint === ground.fingerprint);
  }

  async #readOwner(): Promise<WatchedOwner> {
    const { clusterId, points } = this.#cluster;
    const { configs } = this.#order;
    for (const listed of points.toReversed()) {
      const point = await this.#run.pointsOf(clusterId).readPartly(listed);
      if (point === undefined) continue;
      const pointIntervalMs = configs.brokerConfig(imageOf(point.metadata)).caudalRemoteIntervalMs;
      return { writer: writerOf(listed, point), pointIntervalMs };
    }
    return { writer: undefined, pointIntervalMs: configs.brokerConfig(emptyImage).caudalRemoteIntervalMs };
  }

  async #readSigns(): Promise<OwnerSigns> {
    const store = this.#run.pointsOf(this.#cluster.clusterId);
    const keys = await this.#run.retry(() => this.#run.calls.keys(heartbeatKey(store.clusterId)));
    const heartbeats = await Promise.all(
      keys.map((key) => readHeartbeat(store, key, this.#run.ports.crc32c)),
    );
    const newest = (await store.list()).at(-1);
    return {
      owner: newest && ownerOfPoint(newest),
      fingerprint: `${heartbeats.map((one) => one?.nonce).join()} ${newest?.key}`,
      heartbeatMs: Math.max(0, ...heartbeats.map((one) => one?.intervalMs ?? 0)),
    };
  }

  /** Resolves to the last fingerprint of the owner. */
  async #untilSilent(owner: WatchedOwner): Promise<string> {
    const { writer } = owner;
    const run = this.#run;
    const { clock } = run.ports;
    const who = `the owner of the bucket${writer?.name ? `, ${writer.name},` : ''}`;
    let silence = beginSilence(this.#ownerName, owner, await this.#readSigns(), clock.monotonic());
    const hint =
      writer === undefined
        ? `; it writes no heartbeat, so only its next restore point can tell. If you know that it is lost, ${this.#confirmation}`
        : '';
    run.meter.beginStep(
      () =>
        `watching if ${who} is alive: ${Math.max(0, Math.ceil((silence.endMs - clock.monotonic()) / 1_000))} s left${hint}`,
    );
    while (silence.verdict === 'watching') {
      await run.calls.pause(Math.min(pollMsMax, silence.neededMs / 8));
      const { outages } = run;
      const askedAtMs = clock.monotonic();
      const signs = await this.#readSigns();
      silence = afterPoll(silence, {
        signs,
        askedAtMs,
        answeredAtMs: clock.monotonic(),
        hadOutage: run.outages > outages,
      });
    }
    if (silence.verdict === 'alive') await this.#refuse(`${who} is alive`);
    return silence.signs.fingerprint;
  }

  get #confirmation(): string {
    return this.#order.isCommand
      ? `add --take-over ${this.#token}`
      : `start this node with caudal.remote.restore.takeover=${this.#token}`;
  }

  /** The Kubernetes operator reads the reason and the token from this text (`operator/broker-cluster/status/recovery-summary.ts`). */
  async #refuse(reason: string): Promise<never> {
    const { isCommand } = this.#order;
    const howToClone = isCommand
      ? 'name that bucket with --clone-from'
      : 'name that bucket in caudal.remote.clone.url';
    const text =
      `${reason}. For a copy, such as staging or a drill, ${howToClone}, and give the copy a prefix of its own. ` +
      `To take the bucket, which ends the uploads and restore points of its owner, ${this.#confirmation}`;
    if (isCommand) throw new RestoreError(text);
    return this.#run.hold(`the restore waits for a confirmation: ${text}`);
  }
}
