/** The steps of failovers, failbacks and recoveries for stories. Each cluster calls its mirror of the other one `other`. */
import assert from 'node:assert/strict';
import { listedCount } from '../../../../broker/core/metadata/feature-records/fold.ts';
import {
  applyCuts,
  type CutOrder,
  fenceTopics,
  type MirrorCutPlan,
  planCuts,
} from '../../../../client/admin/cuts/mirror-cuts.ts';
import { countRemoval, removedRecords } from '../../../../client/admin/cuts/removed-records.ts';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import { compareClusters } from '../../../../client/compare/compare.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  createPartitionsApi,
  createPartitionsRequest,
} from '../../../../common/protocol/generated/create-partitions.ts';
import type { TopicMirror } from '../../../../common/protocol/mirror/topic-mirror.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';

const name = 'other';
export const failback: CutOrder = { name, purpose: 'failback' };
export const recovery: CutOrder = { name, purpose: 'recovery' };

export const stateOf = (side: MirrorSide): TopicMirror | undefined =>
  side.image.topics.visibleByName.get(orders)?.mirror;

/** Writes a batch for each value. Its key is its first letter. */
export async function write(side: MirrorSide, values: readonly string[], partition = 0): Promise<void> {
  for (const value of values) {
    const record = fixedRecord(value.slice(0, 1), value, {
      timestamp: Math.floor(side.machine(1).clock.wall()),
    });
    await new ClusterClient(side.cluster).append(orders, [record], partition);
  }
}

export async function grow(side: MirrorSide, count: number): Promise<void> {
  const request = createPartitionsRequest({
    topics: [{ name: orders, count, assignments: null }],
    timeoutMs: 30_000,
  });
  assert.equal(
    (await side.cluster.askAdmin(createPartitionsApi, request)).results[0]!.errorCode,
    errorCode.NONE,
  );
  await side.eventually('the new partition has a leader', () => side.leader(orders, count - 1) !== undefined);
}

export async function createMirror(side: MirrorSide, source: MirrorSide): Promise<void> {
  const configs = { 'bootstrap.servers': source.bootstrapServers, 'caudal.promote.quiet.ms': '0' };
  await alterMirror(side.cluster, { name, action: 'create', configs });
}

export const untilCopied = (side: MirrorSide, source: MirrorSide): Promise<void> =>
  side.eventually('the copy reaches its end', () =>
    source.partitions().every((_, index) => {
      if (index >= listedCount(source.image.topics.visibleByName.get(orders)!)) return true;
      const end = source.leader(orders, index)?.highWatermark;
      return end !== undefined && side.leader(orders, index)?.highWatermark === end;
    }),
  );

/** Promotes or stops the mirror, and waits until clients can write. */
export async function leave(side: MirrorSide, action: 'promote' | 'stop'): Promise<void> {
  if (action === 'promote')
    await side.eventually('nothing blocks the promotion', async () =>
      (await describeMirror(side.cluster, name)).topics.every(({ blockers }) => blockers.length === 0),
    );
  await alterMirror(side.cluster, { name, action });
  const phase = action === 'stop' ? 'stopped' : 'promoted';
  await side.eventually(
    `the topic is ${phase}`,
    () => side.leader()?.leader?.topicImage.mirror?.phase === phase,
  );
}

/** Returns the values that an export of the plan has. */
export async function exported(side: MirrorSide, { cuts }: MirrorCutPlan): Promise<string[]> {
  const reader = { ...side.machine(1).ports, cluster: side.cluster };
  const values: string[] = [];
  let count = 0;
  for (const cut of cuts) {
    const removal = await countRemoval(reader, cut);
    count += removal.recordCount;
    for await (const { value } of removedRecords(reader, removal))
      values.push(new TextDecoder().decode(value ?? undefined));
  }
  assert.equal(count, values.length, 'the plan counts the records of the export');
  return values;
}

/** Does what `caudal mirror start` or `recover` does. Returns the exported values. */
export async function cut(side: MirrorSide, order: CutOrder): Promise<string[]> {
  const plan = await (order.purpose === 'failback' ? fenceTopics : planCuts)(side.cluster, order);
  const values = await exported(side, plan);
  await applyCuts(side.cluster, order, plan);
  await side.eventually('the leaders know of the cut', () =>
    plan.cuts.every(({ topic, partition, kind }) => {
      // The new topic may have fewer partitions.
      if (kind === 'replace' && partition > 0) return true;
      const state = side.leader(topic, partition)?.leader?.topicImage.mirror;
      return state?.phase === 'copying' && state.partitions[partition]?.failure === '';
    }),
  );
  return values;
}

/** Waits for the copy, and compares all records. */
export async function assertEqual(side: MirrorSide, source: MirrorSide): Promise<void> {
  await untilCopied(side, source);
  // A comparison does not repeat its first request, and a power cut leaves dead connections behind.
  for (const { cluster } of [source, side]) await cluster.retry(() => cluster.metadata([]));
  const { crc32c, compression } = side.machine(1).ports;
  const skip = ['settings', 'groups', 'acls', 'users', 'quotas', 'schemas'] as const;
  const sides = { OLD: source.cluster, NEW: side.cluster };
  const { findings } = await compareClusters(sides, { crc32c, compression, all: true, skip });
  const messages = findings.filter(({ kind }) => kind !== 'note').map(({ message }) => message);
  assert.deepEqual(messages, [], 'the copy differs from its source');
}

/** Makes `standby` a copy of `first`, which then gets `unreplicated`. After that the standby fails over, and `first` gets its mirror. */
export async function failOver(
  first: MirrorSide,
  standby: MirrorSide,
  unreplicated: () => Promise<unknown>,
): Promise<void> {
  await createMirror(standby, first);
  await untilCopied(standby, first);
  await leave(standby, 'stop');
  await unreplicated();
  await createMirror(first, standby);
}
