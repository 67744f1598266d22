// Rejects the fold of a topic that Kafka Streams uses, unless the request approves each such application. Their state stores and joins
// belong to a partition, so keys that move lose their state.

import { apiError, type ApiError } from '../../core/controller/api-error.ts';
import type { FoldPartitionsRequest } from '../../../common/protocol/generated/fold-partitions.ts';
import type { ReaderDependencies } from '../protection/reader-dependencies.ts';
import { readersOf } from '../protection/reader-lookup.ts';

/** Undefined if the request may go to the controller. The error names only the groups that the client may describe. */
export async function approvalProblem(
  dependencies: ReaderDependencies,
  { name, count, approvedGroups }: FoldPartitionsRequest,
  mayDescribe: (groupId: string) => boolean,
): Promise<ApiError | undefined> {
  const topic = dependencies.metadata.image().topics.visibleByName.get(name);
  if (topic === undefined) return apiError('UNKNOWN_TOPIC_OR_PARTITION', `The topic ${name} does not exist.`);
  const { fold } = topic;
  if (fold !== undefined && fold.phase !== 'done' && (count === fold.to || count === fold.from))
    return undefined;
  const readers = await readersOf(dependencies, name);
  if (typeof readers === 'string')
    return apiError(
      'COORDINATOR_NOT_AVAILABLE',
      `The groups of ${name} are not known: ${readers}. Try again.`,
    );
  const approved = new Set(approvedGroups);
  const missing = readers.filter(({ groupId, isStreams }) => isStreams && !approved.has(groupId));
  if (missing.length === 0) return undefined;
  const visible = missing.filter(({ groupId }) => mayDescribe(groupId));
  const names = visible.slice(0, 10).map(({ groupId }) => groupId.slice(0, 255));
  if (visible.length < missing.length) names.push('groups that you may not describe');
  const message = `Kafka Streams uses ${name}. The fold needs an approval for these groups: ${names.join(', ')}.`;
  return apiError('POLICY_VIOLATION', message);
}
