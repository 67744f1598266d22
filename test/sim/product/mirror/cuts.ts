/** A recovery and a failback remove records. The administrator reads their plan, and only the records that it names may go. */
import {
  applyCuts,
  type CutOrder,
  fenceTopics,
  type MirrorCutPlan,
  planCuts,
} from '../../../../client/admin/cuts/mirror-cuts.ts';
import { changePartitions } from '../../../../cli/topic/partition-change.ts';
import { attempted, insist, requestLifeMs } from '../fixture.ts';
import { mirrorName, type MirrorFixture, topicsIn } from './mirror-fixture.ts';

function release({ target }: MirrorFixture, { cuts }: MirrorCutPlan): void {
  for (const { topic, partition, kind, offset, endOffset } of cuts) {
    const id = target.topicNamed(topic)?.id;
    if (id === undefined) continue;
    target.note(`plans the step ${kind} for ${topic}-${partition} at offset ${offset} of ${endOffset}`);
    if (kind === 'replace') target.ledger.purgedTopics.add(id);
    const { written } = target.ledger.of(id, partition);
    for (const record of written.all())
      if (record.offset < endOffset && (kind !== 'cut' || record.offset >= offset)) record.isReleased = true;
  }
}

async function cut(fixture: MirrorFixture, purpose: CutOrder['purpose']): Promise<void> {
  const { target } = fixture;
  const { cluster } = target.desk;
  const order = { name: mirrorName, purpose, timeoutMs: 10_000 };
  const plan = await (purpose === 'failback' ? fenceTopics : planCuts)(cluster, order);
  release(fixture, plan);
  await applyCuts(cluster, order, plan);
  for (const { kind } of plan.cuts) target.count(`${kind} in a ${purpose}`);
}

const hasFailure = (fixture: MirrorFixture): boolean =>
  topicsIn(fixture, 'copying').some(({ mirror }) => mirror!.partitions.some(({ failure }) => failure !== ''));

/** One attempt, which the cluster may refuse. */
export async function recover(fixture: MirrorFixture): Promise<void> {
  if (!hasFailure(fixture)) return;
  const isDone = await attempted(cut(fixture, 'recovery').then(() => true));
  if (isDone === undefined) await fixture.target.world.sleep(requestLifeMs);
}

/** In quiet clusters, each failed partition that the source cluster has can be recovered. */
export async function recoverAll(fixture: MirrorFixture): Promise<void> {
  const { source, target } = fixture;
  const isRecoverable = (): boolean =>
    topicsIn(fixture, 'copying').every(
      ({ name, partitions }) => (source.topicNamed(name)?.partitions.length ?? 0) >= partitions.length,
    );
  await insist(target, 'recover the failed partitions', async () => {
    if (!hasFailure(fixture) || !isRecoverable()) return true;
    await cut(fixture, 'recovery');
    return false;
  });
}

/** A fold refuses a failback. Without a date, it drains until its records expire. So the administrator cancels it, as the refusal advises. */
async function cancelDrains({ target }: MirrorFixture): Promise<void> {
  for (const { name, fold } of target.topics) {
    if (fold?.phase !== 'drain') continue;
    target.note(`cancels the fold of ${name}`);
    await changePartitions(target.desk.cluster, name, fold.from, { dryRun: false, yes: true });
  }
}

export async function cutForFailback(fixture: MirrorFixture): Promise<void> {
  const { timers } = fixture.target.world;
  const patientUntilMs = timers.nowMs + 60_000;
  await insist(fixture.target, 'fail back', async () => {
    if (timers.nowMs > patientUntilMs) await cancelDrains(fixture);
    await cut(fixture, 'failback');
    return true;
  });
}
