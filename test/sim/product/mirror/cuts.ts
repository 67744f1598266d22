/**
 * A recovery and a failback remove records. The administrator reads their plan, and only the records that it names may leave
 * their logs. Nobody has given them up, so the cluster must keep them.
 */
import {
  applyCuts,
  type CutOrder,
  fenceTopics,
  type MirrorCutPlan,
  planCuts,
} from '../../../../client/admin/cuts/mirror-cuts.ts';
import { describeMirror } from '../../../../client/admin/mirrors.ts';
import { attempted, insist, requestLifeMs } from '../fixture.ts';
import { incompleteIn, mirrorName, type MirrorFixture, topicsIn } from './mirror-fixture.ts';
import { noteNamedGroups } from './named-groups.ts';

function release({ target }: MirrorFixture, { cuts }: MirrorCutPlan, purpose: CutOrder['purpose']): void {
  for (const { topic, partition, kind, offset, endOffset } of cuts) {
    const id = target.topicNamed(topic)?.id;
    if (id === undefined) continue;
    target.note(`plans the step ${kind} for ${topic}-${partition} at offset ${offset} of ${endOffset}`);
    if (kind === 'replace') target.ledger.replacedTopics.add(id);
    const history = target.ledger.of(id, partition);
    const from = kind === 'cut' ? offset : 0;
    history.release(history.written.all().filter((one) => one.offset >= from && one.offset < endOffset));
    history.recopiedFrom = purpose === 'recovery' && kind === 'copy-again' ? endOffset : Infinity;
  }
}

async function cut(fixture: MirrorFixture, purpose: CutOrder['purpose']): Promise<void> {
  const { target } = fixture;
  const { cluster } = target.desk;
  const order = { name: mirrorName, purpose, timeoutMs: 10_000 };
  const plan = await (purpose === 'failback' ? fenceTopics : planCuts)(cluster, order);
  release(fixture, plan, purpose);
  noteNamedGroups(target, plan);
  await applyCuts(cluster, order, plan);
  for (const { kind } of plan.cuts) target.count(`${kind} in a ${purpose}`);
}

const hasFailure = async (fixture: MirrorFixture): Promise<boolean> =>
  topicsIn(fixture, 'copying').some(({ mirror }) =>
    mirror!.partitions.some(({ failure }) => failure !== ''),
  ) || incompleteIn(await describeMirror(fixture.target.desk.cluster, mirrorName)).length > 0;

/** One attempt, which the cluster may refuse. */
export async function recover(fixture: MirrorFixture): Promise<void> {
  if (!(await attempted(hasFailure(fixture)))) return;
  const isDone = await attempted(cut(fixture, 'recovery').then(() => true));
  if (isDone === undefined) await fixture.target.world.sleep(requestLifeMs(fixture.target));
}

/** In quiet clusters, each failed partition that the source cluster has can be recovered. */
export async function recoverAll(fixture: MirrorFixture): Promise<void> {
  const { source, target } = fixture;
  const isRecoverable = (): boolean =>
    topicsIn(fixture, 'copying').every(({ name }) => source.topicNamed(name) !== undefined);
  await insist(target, 'recover the failed partitions', async () => {
    if (!(await hasFailure(fixture)) || !isRecoverable()) return true;
    await cut(fixture, 'recovery');
    return false;
  });
}

export async function cutForFailback(fixture: MirrorFixture): Promise<void> {
  await insist(fixture.target, 'fail back', async () => {
    await cut(fixture, 'failback');
    return true;
  });
}
