/** The routes that plan and change the number of partitions: a growth, a fold, or the undo of a fold. */
import { createPartitions } from '../../../client/admin/admin.ts';
import { readerWarningsOf } from '../../../client/admin/clients/reader-warnings.ts';
import { affectedGroups, forecastDrain } from '../../../client/admin/fold-plan.ts';
import { describeFolds, foldPartitions, isDraining } from '../../../client/admin/folds.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { unchangedRoute } from '../../../client/plan-check.ts';
import { divisorsBelow } from '../../../common/base/divisors.ts';
import type { Fold } from '../../../common/protocol/fold.ts';
import {
  partitionCountChangeSchema,
  type PartitionCountPlan,
  partitionPlanSchema,
  type PartitionWish,
  partitionWishSchema,
} from '../../api/topic-changes.ts';
import { topicParamsSchema } from '../../api/topics.ts';
import { isCaudal } from '../cluster.ts';
import { HttpError } from '../http/errors.ts';
import type { Routes } from '../http/routes.ts';
import { policyOf, untilSampled, untilShown } from './lookup.ts';
import { refuseIfOwned } from './owner.ts';
import { shownTopicOf } from './shown-topic.ts';

interface PlannedCount {
  readonly name: string;
  readonly from: number;
  readonly to: number;
  readonly running: Fold | undefined;
  readonly drainUntilMs: number;
}

async function situationOf(cluster: Cluster, name: string, wish: PartitionWish): Promise<PlannedCount> {
  const from = (await cluster.route(name)).partitions.length;
  const running = (await describeFolds(cluster, [name])).get(name);
  return {
    name,
    from,
    to: wish.count,
    running,
    drainUntilMs: wish.drainUntilMs ?? running?.drainUntilMs ?? -1,
  };
}

async function planOf(cluster: Cluster, situation: PlannedCount): Promise<PartitionCountPlan> {
  const plan = await changePlanOf(cluster, situation);
  const warnings = plan.obstacles.length > 0 ? undefined : await readerWarningsOf(cluster, situation);
  return { ...plan, ...warnings, effects: [...plan.effects, ...(warnings?.effects ?? [])] };
}

async function changePlanOf(cluster: Cluster, situation: PlannedCount): Promise<PartitionCountPlan> {
  const { from, to, running } = situation;
  const plan = { from, to, isFinal: false, effects: [], obstacles: [], groups: [] };
  if (to === from && running !== undefined && isDraining(running))
    return {
      ...plan,
      kind: 'undo',
      effects: [`The fold is undone: all ${from} partitions take writes again.`],
    };
  if (to === from) return { ...plan, kind: 'grow', obstacles: [`The topic has ${from} partitions already.`] };
  const canFold = await isCaudal(cluster);
  if (to > from) {
    const effects = [
      'Existing records stay in their partitions.',
      'New records of a key may go to another partition than its old ones.',
      'Groups that read the topic rebalance.',
      canFold
        ? `A fold can later reduce ${to} partitions to one of its divisors.`
        : 'This cluster cannot reduce the number again.',
    ];
    return { ...plan, kind: 'grow', isFinal: !canFold, effects };
  }
  if (!canFold) return { ...plan, kind: 'fold', obstacles: ['This cluster cannot reduce partitions.'] };
  const possible = divisorsBelow(from);
  if (!possible.includes(to))
    return {
      ...plan,
      kind: 'fold',
      obstacles: [`${from} partitions can only fold to a divisor: ${possible.join(', ')}.`],
    };
  return foldPlanOf(cluster, situation);
}

async function foldPlanOf(cluster: Cluster, situation: PlannedCount): Promise<PartitionCountPlan> {
  const { name, from, to, drainUntilMs } = situation;
  const isRunning = situation.running !== undefined;
  const [{ goneAtMs, effects }, groups, { isCompacted = true }] = await Promise.all([
    forecastDrain(cluster, { name, from, to, drainUntilMs, isRunning }),
    affectedGroups(cluster, name),
    policyOf(cluster, name),
  ]);
  const isEver = Number.isSafeInteger(goneAtMs);
  const obstacles = [
    !isEver && 'The closed partitions would never be empty. Give a time at which their records are deleted.',
    !isRunning &&
      drainUntilMs >= 0 &&
      drainUntilMs <= Date.now() &&
      'That time is in the past, so records would be deleted at once.',
  ];
  return {
    kind: 'fold',
    from,
    to,
    isFinal: isCompacted || drainUntilMs >= 0,
    effects: [...effects],
    obstacles: obstacles.filter((one) => one !== false),
    groups: groups.map(({ groupId, isStreams }) => ({ groupId, needsApproval: isStreams && !isRunning })),
    ...(isEver && { goneAtMs: Math.max(goneAtMs, Date.now()) }),
  };
}

export function partitionCountRoutes(routes: Routes): void {
  const common = { params: topicParamsSchema, response: partitionPlanSchema };
  routes.json('GET /topics/:topic/partition-plan', {
    ...common,
    operationId: 'planPartitionCount',
    summary: 'Show what another number of partitions would do',
    writes: false,
    query: partitionWishSchema,
    handle: async ({ cluster, params, query }) =>
      planOf(cluster, await situationOf(cluster, params.topic, query)),
  });
  routes.json('PUT /topics/:topic/partition-count', {
    ...common,
    operationId: 'changePartitionCount',
    summary: 'Grow a topic, fold it, or undo its fold',
    description: 'It returns the plan that was begun. A plan with obstacles gets 400.',
    writes: true,
    body: partitionCountChangeSchema,
    async handle({ identity, cluster, params: { topic: name }, body }) {
      await refuseIfOwned(cluster, name, body.force);
      const situation = await situationOf(cluster, name, body);
      const plan = await planOf(cluster, situation);
      if (plan.obstacles.length > 0) throw new HttpError(400, plan.obstacles.join(' '));
      const { count, approvedGroups = [] } = body;
      if (plan.kind === 'grow') {
        await unchangedRoute(cluster, shownTopicOf(name, body.topicId, []), []);
        const [result] = await createPartitions(cluster, new Map([[name, count]]));
        if (result!.error !== undefined) throw result!.error;
        await untilSampled(identity, name, (topic) => topic?.partitions.length === count);
        return plan;
      }
      const options = plan.kind === 'fold' && { drainUntilMs: situation.drainUntilMs, approvedGroups };
      await foldPartitions(cluster, { name, count, ...options }, body.topicId);
      await untilShown(
        async () =>
          (await describeFolds(cluster, [name])).get(name)?.revision !== situation.running?.revision,
      );
      return plan;
    },
  });
}
