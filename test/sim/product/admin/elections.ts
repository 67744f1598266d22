/** A partition loses its leader while the other replica is behind. The administrator reads the plan of `elect-leader`, and accepts the loss. */
import type { Candidate } from '../../../../client/admin/election/candidates.ts';
import {
  abortHangingTransaction,
  surveyTransactions,
} from '../../../../client/admin/repair/hanging-transactions.ts';
import { type ElectionPlan, electWithLoss } from '../../../../client/admin/unclean-election.ts';
import { Violation } from '../../../support/violation.ts';
import type { SimServer } from '../../world/sim-server.ts';
import { replicaOn } from '../model/ledger.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { schemasTopic } from '../registry/sample-schemas.ts';
import { attempted, insist, type Fixture } from '../fixture.ts';
import { type Action, type Desk, withChangedHistory } from './desk.ts';
import { resetGroupTo } from './group-changes.ts';

const longMs = 600_000;

/** Returns the broker that stays away with its disk, if there is one. */
async function strike(fixture: Fixture, history: PartitionHistory): Promise<SimServer | undefined> {
  const { prng, world, servers, ledger } = fixture;
  const follower = servers.find((server) => replicaOn(server, history)?.follower !== undefined);
  if (follower !== undefined) {
    // A replica whose records are all in the bucket looks empty, but is not.
    const hasOnlyObjects = (): boolean => {
      const log = replicaOn(follower, history)?.stored.log;
      return log?.size === 0 && log.hasRemoteRecords;
    };
    for (let waits = prng.pick([0, 40]); waits > 0 && !hasOnlyObjects(); waits--) await world.sleep(200);
    fixture.note(`broker ${follower.machine.address} falls behind in ${history.name}`);
    follower.kill(longMs);
    await world.sleep(prng.between(5_000, 9_000));
  }
  const leader = ledger.leaderOf(history);
  const keepsDisk = follower !== undefined && prng.chance(0.3);
  fixture.note(`broker ${leader?.machine.address} ${keepsDisk ? 'is away' : 'loses its disk'}`);
  if (keepsDisk) leader?.kill(longMs);
  else leader?.erase(prng.below(2_000));
  follower?.startAtOnce();
  return keepsDisk ? leader : undefined;
}

/** The number of records that a running replica would lose as the leader. */
function lossOn(server: SimServer, history: PartitionHistory): number | undefined {
  const log = replicaOn(server, history)?.stored.log;
  return log && history.missingIn(log).filter(({ isReleased }) => !isReleased).length;
}

/** No running replica may have more of the committed records than the planned leader. */
function checkChoice(
  { servers }: Fixture,
  history: PartitionHistory,
  { leader, candidates }: ElectionPlan,
): void {
  const lossOf = ({ broker }: Candidate): number | undefined => lossOn(servers[broker - 1]!, history);
  const least = Math.min(...candidates.map((one) => lossOf(one) ?? Infinity));
  const loss = lossOf(leader) ?? 0;
  if (loss > least)
    throw new Violation(
      `the plan for ${history.name} loses ${loss} records, and another replica only ${least}`,
    );
}

async function elect(desk: Desk, topic: string, history: PartitionHistory): Promise<void> {
  const { fixture, cluster, group } = desk;
  const partition = history.index;
  const [planned] = await electWithLoss(cluster, topic, { partition, acceptLoss: false });
  if (planned?.kind !== 'planned') return;
  const { plan } = planned;
  const { fromOffset, consumerGroups } = plan.loss!;
  fixture.note(
    `plans to elect broker ${plan.leader.broker} for ${history.name}, with a loss from offset ${fromOffset}`,
  );
  checkChoice(fixture, history, plan);
  history.namedLossFrom = fromOffset;
  if (consumerGroups === undefined) group.announceSkip(history);
  const accepted = { partition, acceptLoss: true, lossFrom: fromOffset };
  const [elected] = (await attempted(electWithLoss(cluster, topic, accepted))) ?? [];
  if (elected?.kind === 'elected') fixture.count('election with loss');
  // In the target cluster of a mirror, the groups have only copied offsets.
  if (consumerGroups !== undefined && consumerGroups.length > 0 && fixture.setup.features.has('group'))
    await resetGroupTo(desk, history, fromOffset);
}

/** Resolves when each partition has a leader. */
async function electWhereNeeded(desk: Desk): Promise<void> {
  const { fixture } = desk;
  await insist(fixture, 'give each partition a leader', async () => {
    const all = fixture.topics.flatMap(({ id, name, partitions }) =>
      partitions.map(({ leader }, index) => ({ name, leader, history: fixture.ledger.of(id, index) })),
    );
    const ours = all.filter(({ name }) => !name.startsWith('__'));
    for (const { name, leader, history } of ours)
      if (leader < 0 && !fixture.ledger.electsUncleanly) await elect(desk, name, history);
    return (
      ours.length > 0 &&
      ours.every(({ leader, history }) => leader >= 0 && fixture.ledger.leaderOf(history) !== undefined)
    );
  });
}

/** An election may lose the marker of a transaction, which then blocks its partition. The runbook aborts it. */
export async function abortHanging({ fixture, cluster }: Desk): Promise<void> {
  for (const open of (await surveyTransactions(cluster)).hanging) {
    const topic = fixture.topicNamed(open.topic);
    if (topic === undefined || !fixture.ledger.of(topic.id, open.partition).hasChanged) continue;
    fixture.note(`aborts the transaction at offset ${open.startOffset} of ${open.topic}-${open.partition}`);
    await abortHangingTransaction(cluster, open);
    fixture.count('hanging transaction');
  }
}

export const loseLeaderAndElect: Action = (desk) =>
  withChangedHistory(desk, async () => {
    const { fixture } = desk;
    const { prng, ledger } = fixture;
    // The metadata and the internal topics must survive.
    await insist(fixture, 'wait for all copies', () => fixture.canLoseDisk());
    const strikesRegistry = fixture.setup.features.has('registry') && prng.chance(0.6);
    const topic = fixture.topicNamed(strikesRegistry ? schemasTopic : prng.pick(fixture.topicNames));
    if (topic === undefined) return;
    const away = await strike(fixture, ledger.of(topic.id, prng.below(topic.partitions.length)));
    await fixture.world.sleep(prng.between(5_000, 8_000));
    // A partition with one replica on the absent broker gets no leader before that broker returns.
    const returning = fixture.world.timers.after(prng.between(2_000, 8_000), () => away?.startAtOnce());
    await electWhereNeeded(desk);
    returning.cancel();
    away?.startAtOnce();
    for (const history of ledger.histories) history.namedLossFrom = Infinity;
  });
