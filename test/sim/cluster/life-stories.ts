/** Brokers die, fall silent, stop and return, with and without the active controller. `broker-life.ts` has the checks that all stories share. */
import assert from 'node:assert/strict';
import { brokerId } from '../../../common/base/brand.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { BrokerLife } from './broker-life.ts';

const fencedMsMax = { afterDeath: 500, afterDeathOfController: 1_500, afterSilence: 5_000 } as const;
/** A silence of this length must fence nobody. */
const harmlessMs = 2_950;

const othersOf = (id: number): number[] => [1, 2, 3].filter((other) => other !== id);
const withoutController = (cluster: ScriptedCluster): number => othersOf(cluster.controller)[0]!;
const withController = (cluster: ScriptedCluster): number => cluster.controller;

const leads = ({ image }: ScriptedCluster, id: number): boolean =>
  [...image.topics.visibleByName.values()].some(({ partitions }) =>
    partitions.some(({ leader, isr }) => leader === id && isr.length > 1),
  );

/** Makes a broker silent. Returns the function that ends the silence. */
type Silence = (cluster: ScriptedCluster, id: number) => () => void | Promise<void>;

const pause: Silence = (cluster, id) => {
  cluster.machine(id).pause();
  return () => cluster.machine(id).resume();
};

const isolate: Silence = (cluster, id) => {
  cluster.cut(id, ...othersOf(id));
  for (const other of othersOf(id)) cluster.cut(other, id);
  return () => cluster.heal();
};

const switchOff: Silence = (cluster, id) => {
  cluster.machine(id).cutPower();
  cluster.brokers.delete(id);
  return () => {
    cluster.machine(id).powerOn();
    return cluster.start([id]);
  };
};

async function begin(actors: Actors): Promise<BrokerLife> {
  await actors.cluster.create(orders, 6);
  return new BrokerLife(actors);
}

export async function deathOfBroker(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const life = await begin(actors);
  // The second controller finds brokers that are active already.
  for (let round = 0; round < 2; round++) {
    const id = withoutController(cluster);
    await life.fail(id, async () => {
      cluster.kill(id);
      const isReplaced = (): boolean => cluster.isFenced(id) && !leads(cluster, id);
      await life.expect('a dead broker is fenced', isReplaced, fencedMsMax.afterDeath);
      await cluster.start([id]);
    });
    const { controller } = cluster;
    cluster.broker(controller).quorum!.node.resign();
    await cluster.until(() => othersOf(controller).includes(cluster.controller));
  }
  await life.finish();
}

export async function deathOfController(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const life = await begin(actors);
  for (let round = 0; round < 3; round++) {
    const id = cluster.controller;
    await life.fail(id, async () => {
      cluster.kill(id);
      let isCreated = false;
      const create = async (): Promise<void> => {
        // A request to a dying controller gets a retriable error, because nobody knows if it was executed.
        for (let attempt = 0; !isCreated; attempt++)
          isCreated = (await life.create(othersOf(id)[0]!, `after-${round}-${attempt}`)) === 'NONE';
      };
      cluster.world.watch(create());
      const isReplaced = (): boolean => isCreated && cluster.isFenced(id) && !leads(cluster, id);
      await life.expect('a dead controller is replaced', isReplaced, fencedMsMax.afterDeathOfController);
      await cluster.start([id]);
    });
  }
  await life.finish();
}

export async function longSilences(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const life = await begin(actors);
  for (const silence of [pause, isolate, switchOff])
    for (const choose of [withController, withoutController]) {
      await cluster.world.sleep(cluster.world.prng.below(1_000));
      const id = choose(cluster);
      await life.fail(id, async () => {
        const end = silence(cluster, id);
        await life.expect('a silent broker is fenced', () => cluster.isFenced(id), fencedMsMax.afterSilence);
        await end();
      });
    }
  await life.finish();
}

export async function shortSilences(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const life = await begin(actors);
  for (const silence of [pause, isolate])
    for (const choose of [withController, withoutController]) {
      const end = silence(cluster, choose(cluster));
      await cluster.world.sleep(harmlessMs);
      await end();
      await cluster.world.sleep(3_000);
    }
  await life.finish();
}

/** As on a host that is suspended. The timers of the controller fire before the first heartbeat arrives. */
export async function allPaused(actors: Actors): Promise<void> {
  const { cluster, admin } = actors;
  const life = await begin(actors);
  // With three voters, the pause causes an election. The only voter stays the controller, and keeps its sessions.
  for (const voters of [3, 1]) {
    await admin.set('broker', 'quorum.voters.max', voters);
    await cluster.until(() => cluster.voters.length === voters);
    await cluster.world.sleep(1_000);
    const ends = [cluster.controller, ...othersOf(cluster.controller)].map((id) => pause(cluster, id));
    await cluster.world.sleep(9_000);
    for (const end of ends) {
      await end();
      await cluster.world.sleep(50);
    }
  }
  await life.finish();
}

export async function cleanStops(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const life = await begin(actors);
  for (const choose of [withoutController, withController]) {
    const id = choose(cluster);
    assert.ok(leads(cluster, id));
    await life.fail(id, async () => {
      const stopped = cluster.stop(id);
      await cluster.until(() => !leads(cluster, id));
      assert.ok(!cluster.isFenced(id), `broker ${id} has stopped while it still led partitions`);
      await stopped;
      await cluster.start([id]);
    });
  }
  await life.finish();
}

export async function removalByMistake(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const life = await begin(actors);
  for (const id of [2, 1])
    await life.fail(id, async () => {
      await cluster.broker(1).cluster.controller.propose('unregisterBroker', { brokerId: brokerId(id) });
      await cluster.until(() => !cluster.image.brokers.has(brokerId(id)));
    });
  await life.finish();
}

/** Broker 3 takes a second to read new metadata. Its heartbeats and its requests to the controller are much faster. */
export async function slowMetadata(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const life = await begin(actors);
  const { log } = cluster.broker(3).quorum!;
  const read = log.read.bind(log);
  log.read = (...range) => cluster.world.sleep(1_000).then(() => read(...range));
  assert.equal(await life.create(3, 'slow'), 'NONE');
  await life.fail(3, async () => {
    const end = pause(cluster, 3);
    await cluster.until(() => cluster.isFenced(3));
    await end();
    await cluster.until(() => !cluster.isFenced(3));
    log.read = read;
  });
  await life.finish();
}

/** The controller dies when it has committed a forwarded request. Its response is lost. */
export async function deathAfterCommit(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const life = await begin(actors);
  await life.fail(1, async () => {
    const response = life.create(2, 'unanswered');
    await cluster.until(() => cluster.partitions('unanswered').length > 0);
    cluster.kill(1);
    assert.equal(await response, 'NOT_CONTROLLER');
    await cluster.start([1]);
  });
  assert.equal(cluster.partitions('unanswered').length, 1);
  await life.finish();
}
