/** Hard times in which no broker is sick. None of them may cost a broker a role. */
import type { SickCluster } from './sick-cluster.ts';
import type { TimedWriter } from './timed-writer.ts';

interface HardTime {
  readonly cluster: SickCluster;
  readonly writers: readonly TimedWriter[];
  /** The broker that is hit, if it is only one. */
  readonly id: number;
  readonly severity: number;
  readonly endMs: number;
}

/** The manual says that shorter pauses do not fence a broker. */
const pauseMsMax = 2_900;

export const harmless: Readonly<Record<string, (time: HardTime) => Promise<void>>> = {
  'all-disks-slow': async ({ cluster: { servers, world, nowMs }, severity, endMs }) => {
    for (const { machine } of servers)
      machine.device.flushMs = (300 - 250 * severity) * (0.9 + 0.2 * world.prng.unit());
    await world.sleep(endMs - nowMs);
    for (const { machine } of servers) machine.device.cure();
  },
  // The brokers share a device. Each meets the start and the end of its stall at a slightly different moment.
  'all-disks-stall': async ({ cluster, endMs }) => {
    const { world, servers } = cluster;
    const { prng, timers } = world;
    while (cluster.nowMs < endMs) {
      const stallMs = prng.between(1_000, 6_000);
      cluster.note(`all disks stall for ${stallMs} ms`);
      for (const { machine } of servers) {
        timers.after(prng.below(200), () => machine.device.stall());
        timers.after(stallMs + prng.below(200), () => machine.device.cure());
      }
      await world.sleep(stallMs + prng.between(1_000, 5_000));
    }
  },
  'short-pauses': async ({ cluster, endMs }) => {
    const { world, ids } = cluster;
    const { prng } = world;
    while (cluster.nowMs < endMs) {
      const paused = prng.chance(0.2) ? ids : [prng.pick(ids)];
      const pauseMs = prng.between(200, pauseMsMax);
      cluster.note(`brokers ${paused.join()} pause for ${pauseMs} ms`);
      for (const id of paused) cluster.server(id).machine.pause();
      await world.sleep(pauseMs);
      for (const id of paused) cluster.server(id).machine.resume();
      await world.sleep(prng.between(1_000, 4_000));
    }
  },
  // The load makes the disk of the leader several times slower than the others.
  'hot-partition': async ({ cluster, writers, id, endMs }) => {
    const writer = writers[id - 1]!;
    const { pauseMs, keyBytes } = writer;
    const { machine } = cluster.server(id);
    Object.assign(writer, { pauseMs: pauseMs / 10, keyBytes: 2_000 });
    machine.diskSlowness = 5;
    await cluster.world.sleep(endMs - cluster.nowMs);
    Object.assign(writer, { pauseMs, keyBytes });
    machine.diskSlowness = 1;
  },
  // A broker returns after 5 s, and needs some seconds to copy what it has missed.
  'catch-up': async ({ cluster, writers, id, endMs }) => {
    const { world, servers } = cluster;
    const server = cluster.server(id);
    const { keyBytes } = writers[0]!;
    await server.keepDown();
    for (const writer of writers) writer.keyBytes = 50_000;
    await world.sleep(5_000);
    for (const writer of writers) writer.keyBytes = keyBytes;
    const link = { kind: 'narrow', to: server.machine.address, bytesPerSecond: 400_000 } as const;
    const cure = world.network.links.add(servers.map(({ machine }) => ({ ...link, from: machine.address })));
    server.startAtOnce();
    await world.sleep(endMs - cluster.nowMs);
    cure();
  },
};
