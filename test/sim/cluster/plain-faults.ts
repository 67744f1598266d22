/**
 * The faults of `faults.ts`, and those that only the plain cluster has in this form. None of them excuses a
 * loss.
 */
import { leak } from '../product/budgets.ts';
import { sicknesses } from '../sickness/sicknesses.ts';
import type { SimDisk } from '../world/sim-disk.ts';
import type { SimServer } from '../world/sim-server.ts';
import { damageMovedCopy } from './bit-rot.ts';
import { clockJumpMsMax, clusterFaults, damagedMove, type Fault } from './faults.ts';
import type { FaultyCluster } from './faulty-cluster.ts';

/** The parts of `BrokersUnderFaults` that the faults use. */
interface HarmedCluster extends FaultyCluster {
  readonly harmedDisks: Set<SimDisk>;
  hasSickBroker: boolean;
  note(text: string): void;
  count(name: string, times?: number): void;
  endure(durationMs: number): Promise<void>;
  newClient: Parameters<typeof leak>[0]['newClient'];
}

type PlainFault = Fault<HarmedCluster>;

/** Brokers take clocks within 10 s of each other for equal. */
const clockErrorMsMin = 20_000;
/** A demotion needs some seconds. */
const sickMsMin = 2_000;
const briefMsMax = 50;
const restartMsMax = 1_000;

/**
 * Harms the disk of one process. That process may end itself, or take its disk offline. An administrator then
 * restarts it. `harm` resolves with false if the broker has not met the fault.
 */
async function harmDisk(cluster: HarmedCluster, harm: (disk: SimDisk) => Promise<boolean>): Promise<boolean> {
  const { prng } = cluster;
  const server: SimServer = prng.pick(cluster.servers);
  const { serving, machine } = server;
  if (serving === undefined || cluster.harmedDisks.has(machine.disk)) return false;
  const { disk } = machine;
  cluster.harmedDisks.add(disk);
  const hasMet = await harm(disk);
  // A call that has failed may have an effect only now.
  await cluster.world.sleep(briefMsMax);
  if (server.serving === serving && serving.storage.store.state === 'offline') {
    cluster.count('seen: offline disk');
    server[prng.pick(['kill', 'stop', 'cutPower'] as const)](prng.below(restartMsMax));
  } else cluster.harmedDisks.delete(disk);
  return hasMet;
}

const failing =
  (counter: 'syncFailures' | 'writeFailures'): PlainFault =>
  (cluster, durationMs) =>
    harmDisk(cluster, async ({ faults }) => {
      faults[counter] = 1;
      await cluster.endure(durationMs);
      const hasFailed = faults[counter] === 0;
      faults[counter] = 0;
      return hasFailed;
    });

export const plainFaults: Readonly<Record<string, PlainFault>> = {
  ...clusterFaults,
  [damagedMove]: damageMovedCopy,
  'failed sync': failing('syncFailures'),
  'failed write': failing('writeFailures'),
  // No descriptor is free all the time, or again and again for a few milliseconds.
  'exhausted descriptors': (cluster, durationMs) =>
    harmDisk(cluster, async (disk) => {
      const { prng, world } = cluster;
      const endMs = world.timers.nowMs + durationMs;
      const isBrief = prng.chance(0.5);
      const before = disk.refusedOpens;
      while (world.timers.nowMs < endMs && !cluster.isSettling) {
        disk.hasFreeDescriptor = false;
        await cluster.endure(isBrief ? prng.between(1, briefMsMax) : durationMs);
        disk.hasFreeDescriptor = true;
        await world.sleep(prng.between(1, briefMsMax));
      }
      return disk.refusedOpens > before;
    }),
  // Only the last broker ever has a wrong clock, so a majority knows the time.
  'wrong clock': ({ prng, machines }) => {
    machines.at(-1)!.clock.skewMs = prng.pick([-1, 1]) * prng.between(clockErrorMsMin, clockJumpMsMax);
  },
  'sick broker': async (cluster, durationMs) => {
    const { prng, world, servers } = cluster;
    if (cluster.hasSickBroker) return false;
    const [name, sickness] = prng.pick(Object.entries(sicknesses));
    const server = sickness.part === 'clock' ? servers.at(-1)! : prng.pick(servers);
    const peers = prng.shuffle(servers.filter((one) => one !== server));
    cluster.note(`${name} of ${server.machine.address}`);
    cluster.hasSickBroker = true;
    const cure = sickness.begin({ world, server, peers, severity: prng.unit() });
    await cluster.endure(sickMsMin + durationMs);
    if (
      cluster.brokers.some(({ metadata }) =>
        metadata
          .image()
          .brokers.values()
          .some((one) => one.isDemoted),
      )
    )
      cluster.count('seen: demotion');
    cure();
    cluster.hasSickBroker = false;
    return true;
  },
  leak: (cluster) => leak(cluster),
};

/** The faults that need no other broker. */
export const faultsOfOne: readonly string[] = [
  'kill',
  'kill and start at once',
  'stop',
  'pause',
  'power cut during a write',
  'cut link',
  'cut connection',
  'slow link',
  'slow disk',
  'full disk',
  'clock jump',
  'group member killed',
  'failed sync',
  'failed write',
  'exhausted descriptors',
  'leak',
];
