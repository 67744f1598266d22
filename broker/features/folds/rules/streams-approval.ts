// Rejects the fold of a topic that Kafka Streams uses, unless the request approves each such application. Their state stores and joins
// belong to a partition, so keys that move lose their state.

import type { Fold } from '../../../../common/protocol/fold.ts';
import type { FoldPartitionsRequest } from '../../../../common/protocol/generated/fold-partitions.ts';
import { apiError, type ApiError } from '../../../core/controller/api-error.ts';

/** A new deadline for a running fold, and its undo, need no approval. */
export const needsApproval = (last: Fold | undefined, count: number): boolean =>
  last === undefined || last.phase === 'done' || (count !== last.to && count !== last.from);

/** The error names only the groups that the client may describe. */
export function unapprovedError(
  { name, approvedGroups }: FoldPartitionsRequest,
  readers: readonly { readonly groupId: string; readonly isStreams: boolean }[],
  mayDescribe: (groupId: string) => boolean,
): ApiError | undefined {
  const approved = new Set(approvedGroups);
  const missing = readers.filter(({ groupId, isStreams }) => isStreams && !approved.has(groupId));
  if (missing.length === 0) return undefined;
  const visible = missing.filter(({ groupId }) => mayDescribe(groupId));
  const names = visible.slice(0, 10).map(({ groupId }) => groupId.slice(0, 255));
  if (visible.length < missing.length) names.push('groups that you may not describe');
  const message = `Kafka Streams uses ${name}. The fold needs an approval for these groups: ${names.join(', ')}.`;
  return apiError('POLICY_VIOLATION', message);
}
