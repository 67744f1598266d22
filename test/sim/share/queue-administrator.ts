/** Runs the workers, and changes the group and its topics while they work. One change runs at a time. */
import { createPartitions } from '../../../client/admin/admin.ts';
import { alterTopicConfigs } from '../../../client/admin/configs.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { deleteRecordsApi } from '../../../common/protocol/generated/delete-records.ts';
import { Violation } from '../../support/violation.ts';
import { orders } from '../cluster/faulty-cluster.ts';
import type { ShareSide } from '../groups/share-side.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { GroupLife } from './queue-history.ts';
import { letterTopic } from './queue-rules.ts';
import { attempted, type QueueScene, shareSideOf } from './queue-scene.ts';
import { QueueWorker } from './queue-worker.ts';
import type { RecordDeletion } from './stored-history.ts';

const { topic } = orders;
const changeMsMax = 200_000;
export const takesLetters = 'errors.deadletterqueue.group.enable';

export class QueueAdministrator {
  readonly lives: GroupLife[] = [];
  readonly deletions: RecordDeletion[] = [];
  readonly side: ShareSide;
  partitionCount: number = orders.partitions;
  readonly #scene: QueueScene;
  readonly #machines: readonly SimMachine[];
  #workers: QueueWorker[] = [];
  #members = 0;
  #areStopping = false;

  readonly #changes: Readonly<Record<string, () => Promise<void>>> = {
    reset: () => this.#reset(),
    delete: () => this.#deleteGroup(),
    truncate: () => this.#deleteRecords(),
    grow: () => this.#grow(),
    refuse: () => this.#refuseLetters(),
  };

  constructor(scene: QueueScene, machines: readonly SimMachine[]) {
    this.#scene = scene;
    this.#machines = machines;
    this.side = shareSideOf(scene, scene.admin.cluster);
  }

  /** Resolves after the faults have ended. The words of a hunt may name the changes. */
  async run(words: readonly string[], onChange: (name: string) => void): Promise<void> {
    const { prng, world } = this.#scene;
    const all = Object.keys(this.#changes);
    const named = all.filter((name) => words.includes(name));
    this.#begin(this.#firstOffsets());
    for (await world.sleep(2_000); !this.#scene.isSettling; await world.sleep(prng.below(5_000))) {
      const name = prng.pick(named.length > 0 ? named : all);
      onChange(`administrator: ${name}`);
      await this.#changes[name]!();
    }
  }

  /** A worker ends without leaving the group. A new one joins. */
  replaceWorker(): void {
    const at = this.#scene.prng.below(this.#workers.length);
    const worker = this.#workers[at]!;
    worker.kill();
    this.#scene.count('killed worker');
    if (!this.#areStopping) this.#workers[at] = this.#newWorker(worker.machine);
  }

  async stopWorkers(): Promise<void> {
    this.#areStopping = true;
    await Promise.all(this.#workers.map((worker) => worker.stop()));
    this.lives.at(-1)!.to = this.#scene.now.stateEnd;
  }

  #newWorker(machine: SimMachine): QueueWorker {
    return new QueueWorker(this.#scene, this.lives.at(-1)!, machine, `member-${this.#members++}`);
  }

  #begin(floors: readonly number[]): void {
    const { rules, now } = this.#scene;
    this.lives.push(new GroupLife(rules, now.stateEnd, new Map(floors.entries())));
    this.#areStopping = false;
    this.#workers = this.#machines.map((machine) => this.#newWorker(machine));
  }

  #firstOffsets(): number[] {
    return Array.from({ length: this.#scene.rules.startsAtEnd ? 0 : this.partitionCount }, () => 0);
  }

  #anyOffset(partition: number): number {
    return this.#scene.prng.below(this.#scene.agreement.committedEnd(`${topic}-${partition}`) + 1);
  }

  /** Repeats a change until its result shows that it has taken effect. */
  async #insist(success: RegExp, change: () => Promise<unknown>): Promise<void> {
    const { world } = this.#scene;
    for (const endMs = world.timers.nowMs + changeMsMax; ; await world.sleep(200)) {
      const result = String(await attempted(change()));
      if (success.test(result)) return;
      if (world.timers.nowMs > endMs) throw new Violation(`a change of the administrator fails: ${result}`);
    }
  }

  async #reset(): Promise<void> {
    await this.stopWorkers();
    const offsets = Array.from({ length: this.partitionCount }, (_, partition) => this.#anyOffset(partition));
    await this.#insist(/^(?:orders-\d+ NONE,?)+$/, () =>
      this.side.alter({ [topic]: Object.fromEntries(offsets.entries()) }),
    );
    this.#scene.count('reset');
    this.#begin(offsets);
  }

  async #deleteGroup(): Promise<void> {
    await this.stopWorkers();
    await this.#insist(/^NONE|^GROUP_ID_NOT_FOUND/, () => this.side.delete());
    this.#scene.count('deleted group');
    this.#begin(this.#firstOffsets());
  }

  async #deleteRecords(): Promise<void> {
    const { prng, admin, now } = this.#scene;
    const partition = prng.below(this.partitionCount);
    const below = this.#anyOffset(partition);
    this.deletions.push({ partition, below, stateEnd: now.stateEnd });
    const leaderId = (await attempted(admin.cluster.route(topic)))?.partitions[partition]?.leaderId ?? -1;
    const connection = leaderId < 0 ? undefined : await attempted(admin.cluster.node(leaderId));
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, offset: below }] }];
    const asked = connection?.request(deleteRecordsApi, { timeoutMs: 2_000, topics });
    const response = asked && (await attempted(asked));
    if (response?.topics[0]!.partitions[0]!.errorCode === 0) this.#scene.count('deleted records');
  }

  async #grow(): Promise<void> {
    const { admin, rules } = this.#scene;
    const life = this.lives.at(-1)!;
    // After a delivery, the group has state for the topic.
    if (life.partitions.size > 0 || !rules.startsAtEnd) life.floors.set(this.partitionCount, 0);
    const counts = new Map([[topic, this.partitionCount + 1]]);
    await this.#insist(/^NONE|^INVALID_PARTITIONS/, async () =>
      errorName((await createPartitions(admin.cluster, counts))[0]!.error?.code ?? 0),
    );
    this.partitionCount++;
    this.#scene.count('new partition');
  }

  /** The topic of the dead letters does not take them for a while. */
  async #refuseLetters(): Promise<void> {
    const { admin, prng, world } = this.#scene;
    const allow = (value: string): Promise<void> =>
      this.#insist(/^done/, () =>
        alterTopicConfigs(admin.cluster, letterTopic, {
          set: new Map([[takesLetters, value]]),
          remove: [],
        }).then(() => 'done'),
      );
    await allow('false');
    await world.sleep(prng.below(4_000));
    await allow('true');
  }
}
