/** Causes one fault after the other, and one directly after each change of the phase. */
import type { Prng } from '../../../common/base/prng.ts';
import { electLeadersApi, electLeadersRequest } from '../../../common/protocol/generated/elect-leaders.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import type { FoldingTopic } from './folding-topic.ts';

interface FaultPlace extends Actors {
  readonly prng: Prng;
  readonly id: number;
  readonly lasts: () => Promise<void>;
}

async function restart({ cluster, id, lasts }: FaultPlace, end: () => unknown): Promise<void> {
  await end();
  await lasts();
  await cluster.start([id]);
}

const faults: Readonly<Record<string, (place: FaultPlace) => Promise<void>>> = {
  kill: (place) => restart(place, () => place.cluster.kill(place.id)),
  'power cut': (place) => restart(place, () => place.cluster.cutPower(place.id)),
  stop: (place) => restart(place, () => place.cluster.stop(place.id)),
  async pause({ cluster, id, lasts }) {
    cluster.machine(id).pause();
    await lasts();
    cluster.machine(id).resume();
  },
  async 'cut link'({ cluster, id, prng, lasts }) {
    cluster.cut(id, ...[1, 2, 3].filter((other) => other !== id && prng.chance(0.7)));
    await lasts();
    cluster.heal();
  },
  async 'leader move'({ cluster, admin, id, prng }) {
    const partition = prng.below(cluster.partitions().length);
    const topicPartitions = [{ topic: orders, partitions: [partition] }];
    const replicas = [id, ...[1, 2, 3].filter((other) => other !== id)];
    // The partition may be removed meanwhile, and the controller may change.
    await admin.beginMove(replicas, orders, partition).catch(() => undefined);
    await admin.client
      .askAdmin(electLeadersApi, electLeadersRequest({ topicPartitions }))
      .catch(() => undefined);
  },
};

/** Resolves when `goesOn` is false and the last fault has ended. `onFault` gets its name and the phase. */
export async function causeFaults(
  actors: Actors,
  topic: FoldingTopic,
  goesOn: () => boolean,
  onFault: (name: string, phase: string) => void,
): Promise<void> {
  const { cluster } = actors;
  const prng = cluster.world.prng.fork();
  const all = Object.entries(faults);
  while (goesOn()) {
    const phase = topic.fold?.phase;
    const dueMs = cluster.nowMs + prng.between(500, 9_000);
    await cluster.until(() => cluster.nowMs >= dueMs || topic.fold?.phase !== phase);
    await cluster.world.sleep(prng.chance(0.5) ? 0 : prng.below(120));
    const [name, fault] = all[prng.below(all.length)]!;
    const id = prng.between(1, 3);
    const lasts = (): Promise<void> => cluster.world.sleep(prng.between(50, prng.chance(0.6) ? 800 : 6_000));
    onFault(`${name} of broker ${id}`, topic.fold?.phase ?? 'none');
    await fault({ ...actors, prng, id, lasts });
  }
}
