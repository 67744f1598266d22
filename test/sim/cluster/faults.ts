/** The faults and operations of a simulated cluster. Each run uses some of them. Each lasts for a random time. */
import { CorruptLogError } from '../../../broker/log/corrupt-log.ts';
import { electLeadersApi, electLeadersRequest } from '../../../common/protocol/generated/elect-leaders.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import type { SimServer } from '../world/sim-server.ts';
import { rotBits } from './bit-rot.ts';
import { partitionsOf } from './damage/disk-damage.ts';
import { type FaultyCluster, orders } from './faulty-cluster.ts';
import { requestMoves } from './moves.ts';

/** Faults are shorter or longer than the session of a broker, which takes 4 seconds. */
const faultMsMax = 10_000;
const shortFaultMsMax = 1_000;
const slownessMsMax = 300;
const slowDiskMax = 100;
export const clockJumpMsMax = 3_600_000;
const freeBytesMax = 20_000;
const briefMsMax = 20;
const diskCheckMs = 100;

const erasedDisk = 'erased disk';
export const bitRot = 'bit rot';
export const damagedMove = 'move with a damaged copy';
const reassignment = 'reassignment';

/** Its result is false if it has found nothing to harm. */
export type Fault<Cluster = FaultyCluster> = (
  cluster: Cluster,
  durationMs: number,
) => FaultResult | Promise<FaultResult>;
type FaultResult = boolean | void;

type Link = readonly [from: string, to: string];

function cut({ world }: FaultyCluster, links: readonly Link[], durationMs: number): void {
  const { network, timers } = world;
  for (const [from, to] of links) network.cut(from, to);
  timers.after(durationMs, () => {
    for (const [from, to] of links) network.restore(from, to);
  });
}

const anyServer = ({ prng, servers }: FaultyCluster): SimServer => prng.pick(servers);

export const clusterFaults: Readonly<Record<string, Fault>> = {
  kill: (cluster, durationMs) => anyServer(cluster).kill(durationMs),
  'kill and start at once': (cluster) => anyServer(cluster).kill(0),
  'kill all': ({ prng, servers }, durationMs) => {
    for (const server of servers) server.kill(durationMs * prng.unit());
  },
  stop: (cluster, durationMs) => anyServer(cluster).stop(durationMs),
  pause: (cluster, durationMs) => {
    const { machine } = anyServer(cluster);
    machine.pause();
    cluster.world.timers.after(durationMs, () => machine.resume());
  },
  'power cut during a write': (cluster, durationMs) => {
    const server = anyServer(cluster);
    server.machine.duringWrite(() => {
      if (!cluster.isSettling) server.cutPower(durationMs);
    });
  },
  'power cut of all brokers during a write': (cluster, durationMs) => {
    anyServer(cluster).machine.duringWrite(() => {
      if (cluster.isSettling) return;
      for (const server of cluster.servers) server.cutPower(durationMs * cluster.prng.unit());
    });
  },
  'cut link': (cluster, durationMs) => cut(cluster, cluster.anyLink().slice(0, 1), durationMs),
  'cut connection': (cluster, durationMs) => cut(cluster, cluster.anyLink(), durationMs),
  'isolated broker': (cluster, durationMs) => {
    const [alone, ...others] = cluster.prng.shuffle(cluster.machines.map(({ address }) => address));
    const links = others.flatMap((other) => [[alone!, other] as const, [other, alone!] as const]);
    cut(cluster, links, durationMs);
  },
  'slow link': (cluster, durationMs) => {
    const { network, timers } = cluster.world;
    const [[from, to]] = cluster.anyLink() as [Link];
    network.delay(from, to, cluster.prng.below(slownessMsMax));
    timers.after(durationMs, () => network.restore(from, to));
  },
  // It waits until the cluster can afford that loss.
  [erasedDisk]: async (cluster, durationMs) => {
    const victim = anyServer(cluster);
    while (!cluster.isSettling && !(await cluster.canLoseDisk(victim)))
      await cluster.world.sleep(diskCheckMs);
    if (cluster.isSettling) return false;
    victim.erase(durationMs);
    return true;
  },
  [bitRot]: rotBits,
  // The bytes on the disk stay as they are, so this may hit any replica, also the last intact one.
  'read with a wrong checksum': (cluster) => {
    const replicas = [...(anyServer(cluster).serving?.replicas.visibleReplicas() ?? [])];
    if (replicas.length === 0) return false;
    const { log } = cluster.prng.pick(replicas).stored;
    log.quarantine(new CorruptLogError(log.active.logPath, 0, 'the checksum is wrong'));
    return true;
  },
  'slow disk': (cluster, durationMs) => {
    const { machine } = anyServer(cluster);
    machine.diskSlowness = cluster.prng.between(2, slowDiskMax);
    cluster.world.timers.after(durationMs, () => {
      machine.diskSlowness = 1;
    });
  },
  // The disk is full all the time, or it is full again and again for a few milliseconds.
  'full disk': async (cluster, durationMs) => {
    const { prng, world } = cluster;
    const { machine } = anyServer(cluster);
    const endMs = world.timers.nowMs + durationMs;
    const isBrief = prng.chance(0.5);
    while (world.timers.nowMs < endMs && !cluster.isSettling) {
      machine.limitDisk(machine.disk.usedBytes + (isBrief ? 0 : prng.below(freeBytesMax)));
      await world.sleep(isBrief ? prng.between(1, briefMsMax) : durationMs);
      machine.limitDisk(Infinity);
      if (isBrief) await world.sleep(prng.between(1, briefMsMax));
    }
  },
  'clock jump': (cluster) => {
    anyServer(cluster).machine.clock.skewMs = cluster.prng.between(-clockJumpMsMax, clockJumpMsMax);
  },
  'group member killed': (cluster) => cluster.replaceMember(),
  'preferred leaders': async ({ admin }) => {
    const request = electLeadersRequest({ electionType: 0, topicPartitions: null });
    await admin.cluster.askAdmin(electLeadersApi, request);
  },
  [reassignment]: async (cluster) => {
    const { prng, damage, brokerIds, replicasMin } = cluster;
    const moves = partitionsOf(cluster.knownTopics.filter(({ name }) => name === orders.topic))
      .map((partition) => {
        const replicas = prng.chance(0.2) ? replicasMin : prng.between(2, 3);
        return { partition, target: prng.shuffle([...brokerIds]).slice(0, replicas) };
      })
      .filter(({ partition, target }) => damage.mayMove(partition, target));
    if (moves.length === 0) return false;
    await requestMoves(cluster, moves);
    return true;
  },
};

/** False if, after these faults, partitions or the quorum may need a certain broker, because the others have too few copies. */
export const canLoseBroker = (names: readonly string[]): boolean =>
  ![erasedDisk, bitRot, reassignment, damagedMove].some((name) => names.includes(name));

/** Injects a fault for a random time. A failure ends the run. Resolves with false if the fault had no effect. */
export function disturbWith<Cluster extends FaultyCluster>(
  cluster: Cluster,
  fault: Fault<Cluster>,
): Promise<boolean> {
  const { prng, world } = cluster;
  const durationMs = prng.below(prng.chance(0.5) ? shortFaultMsMax : faultMsMax);
  const work = async (): Promise<boolean> => (await fault(cluster, durationMs)) !== false;
  const watched = work().catch((error: unknown) => {
    // An operation may fail while the cluster is disturbed.
    if (!(error instanceof KafkaClientError && error.retriable)) throw error;
    return false;
  });
  world.watch(watched);
  return watched;
}
