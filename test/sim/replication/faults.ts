/** The faults of a simulated cluster with replicated partitions. Each lasts for a random time. */
import { electLeadersRequest } from '../../../common/protocol/generated/elect-leaders.ts';
import type { ReplicasUnderFaults } from './replicas-under-faults.ts';
import type { ControllerFault } from './sim-metadata.ts';

const faultMsMax = 3_000;
const slownessMsMax = 200;

type Fault = (cluster: ReplicasUnderFaults, durationMs: number) => void;

const controllerFault =
  (fault: ControllerFault): Fault =>
  ({ prng, servers, world }, durationMs) => {
    const server = prng.pick(servers);
    server.controllerFault = fault;
    world.timers.after(durationMs, () => {
      server.controllerFault = undefined;
    });
  };

const faults: Readonly<Record<string, Fault>> = {
  kill: ({ prng, servers }, durationMs) => prng.pick(servers).kill(durationMs),
  'kill and start at once': ({ prng, servers }) => prng.pick(servers).kill(0),
  'kill all but one': ({ prng, servers }, durationMs) => {
    for (const server of prng.shuffle([...servers]).slice(1)) server.kill(durationMs * prng.unit());
  },
  'power cut of some brokers during a write': (cluster, durationMs) => {
    const [first, ...others] = cluster.prng.shuffle([...cluster.servers]);
    first!.machine.duringWrite(() => {
      if (cluster.isSettling) return;
      for (const server of [first!, ...others.slice(cluster.prng.below(3))])
        server.cutPower(durationMs * cluster.prng.unit());
    });
  },
  pause: ({ prng, servers, world }, durationMs) => {
    const { machine } = prng.pick(servers);
    machine.pause();
    world.timers.after(durationMs, () => machine.resume());
  },
  'cut link': ({ prng, servers, world: { network, timers } }, durationMs) => {
    const [from, to] = prng.shuffle(servers.map(({ machine }) => machine.address));
    network.cut(from!, to!);
    timers.after(durationMs, () => network.restore(from!, to!));
  },
  'slow link': ({ prng, servers, world: { network, timers } }, durationMs) => {
    const [from, to] = prng.shuffle(servers.map(({ machine }) => machine.address));
    network.delay(from!, to!, prng.below(slownessMsMax));
    timers.after(durationMs, () => network.restore(from!, to!));
  },
  'no connection to the controller': controllerFault('cut'),
  'no response from the controller': controllerFault('silent'),
  'preferred leaders': ({ metadata }) => {
    metadata.decide('electLeaders', electLeadersRequest({ electionType: 0, topicPartitions: null }));
  },
};

/** Injects a random fault. Returns its name. */
export function disturb(cluster: ReplicasUnderFaults): string {
  const [name, fault] = cluster.prng.pick(Object.entries(faults));
  fault(cluster, cluster.prng.below(faultMsMax));
  return name;
}
