// Asks the coordinators for the groups of a topic that is about to fold, and checks their approvals (`rules/streams-approval.ts`).
// Kafka Streams loses the state of keys that move, so the request must approve each such application.

import { apiError, type ApiError } from '../../core/controller/api-error.ts';
import type { FoldPartitionsRequest } from '../../../common/protocol/generated/fold-partitions.ts';
import type { ReaderDependencies } from '../protection/reader-dependencies.ts';
import { readersOf } from '../protection/reader-lookup.ts';
import { needsApproval, unapprovedError } from './rules/streams-approval.ts';

export async function checkApproval(
  dependencies: ReaderDependencies,
  request: FoldPartitionsRequest,
  mayDescribe: (groupId: string) => boolean,
): Promise<'approved' | ApiError> {
  const { name, count } = request;
  const topic = dependencies.metadata.image().topics.visibleByName.get(name);
  if (topic === undefined) return apiError('UNKNOWN_TOPIC_OR_PARTITION', `The topic ${name} does not exist.`);
  if (!needsApproval(topic.fold, count)) return 'approved';
  const lookup = await readersOf(dependencies, name);
  if (lookup.kind === 'unavailable')
    return apiError(
      'COORDINATOR_NOT_AVAILABLE',
      `The groups of ${name} are not known: ${lookup.reason}. Try again.`,
    );
  return unapprovedError(request, lookup.readers, mayDescribe) ?? 'approved';
}
