/** The route of the overview. Its size does not grow with the number of topics or groups. */
import { byUrgency } from '../../api/group-urgency.ts';
import { schemasTopicName } from '../../api/names.ts';
import { overviewSchema } from '../../api/overview.ts';
import { summaryOf } from '../groups/detail.ts';
import type { Routes } from '../http/routes.ts';
import { knownMirrors } from '../mirrors/known-mirrors.ts';
import { samplerOf } from '../sampler/sampler.ts';
import { sumOf } from '../sampler/snapshot.ts';
import { backupWorks } from './backups.ts';
import { controllerFacts } from './controller-facts.ts';
import { diskUsageOf } from './disks.ts';
import { brokerCountOf, healthOf } from './health.ts';

const laggingGroupsMax = 8;

export function overviewRoutes(routes: Routes): void {
  routes.json('GET /overview', {
    operationId: 'getOverview',
    summary: 'Show the health, throughput, lag, disks and moves of the cluster',
    description: 'It covers the topics and groups that the caller may describe.',
    writes: false,
    response: overviewSchema,
    async handle({ identity }) {
      const sampler = samplerOf(identity);
      const snapshot = await sampler.snapshot();
      const [facts, mirrors, backups] = await Promise.all([
        controllerFacts(identity, snapshot),
        knownMirrors(identity, snapshot),
        backupWorks(identity),
      ]);
      const topics = [...snapshot.topics.values()].filter(({ isInternal }) => !isInternal);
      const internal = [...snapshot.topics.values()].filter(({ isInternal }) => isInternal);
      const groups = [...snapshot.groups.values()].sort(
        (left, right) => byUrgency(left, right) || (right.lag ?? 0) - (left.lag ?? 0),
      );
      const lagging = groups.filter(({ type, lag = 0 }) => type !== 'share' && lag > 0);
      const queues = groups.filter(({ type }) => type === 'share');
      return {
        health: healthOf(snapshot, facts, mirrors),
        brokerCount: brokerCountOf(snapshot),
        topicCount: topics.length,
        partitionCount: sumOf(topics, ({ partitions }) => partitions.length) ?? 0,
        internalPartitionCount: sumOf(internal, ({ partitions }) => partitions.length) ?? 0,
        schemasPartitionCount: snapshot.topics.get(schemasTopicName)?.partitions.length ?? 0,
        groupCount: snapshot.groups.size,
        rate: snapshot.rate,
        byteRate: snapshot.byteRate,
        rateHistory: sampler.clusterHistory('rate'),
        byteRateHistory: sampler.clusterHistory('byteRate'),
        laggingGroups: lagging.slice(0, laggingGroupsMax).map((group) => summaryOf(group, snapshot)),
        queues: queues.slice(0, laggingGroupsMax).map((group) => summaryOf(group, snapshot)),
        disks: diskUsageOf(snapshot),
        moves: facts.moves,
        plannedMoveCount: facts.balance?.plannedMoves,
        backups,
        gaps: snapshot.silent,
      };
    },
  });
}
