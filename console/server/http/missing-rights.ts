/** Names the right that a refused call needs. The error code of the brokers gives only the type of the resource. */
import { type ApiError, PartitionError } from '../../../client/errors.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { ApiRoutes } from '../../api/routes.ts';

type GuardedType = 'topic' | 'group' | 'cluster';

const refusedTypes: ReadonlyMap<number, GuardedType> = new Map([
  [errorCode.TOPIC_AUTHORIZATION_FAILED, 'topic'],
  [errorCode.GROUP_AUTHORIZATION_FAILED, 'group'],
  [errorCode.CLUSTER_AUTHORIZATION_FAILED, 'cluster'],
]);

/** The words after "This needs", by the type of the resource. */
type NeededRights = Readonly<Partial<Record<GuardedType, string>>>;

const on = (type: GuardedType, right: string): NeededRights => ({
  [type]: `the right ${right} on the ${type}`,
});

const rightsOfRoutes: Readonly<Record<string, NeededRights>> = {
  'GET /brokers/:broker/settings': on('cluster', 'DescribeConfigs'),
  'POST /topics': { topic: 'the right Create on the topic or on the cluster' },
  'GET /topics/:topic': on('topic', 'Describe'),
  'DELETE /topics/:topic': on('topic', 'Delete'),
  'GET /topics/:topic/settings': on('topic', 'DescribeConfigs'),
  'PATCH /topics/:topic/settings': { topic: 'the rights AlterConfigs and DescribeConfigs on the topic' },
  'PUT /topics/:topic/partition-count': on('topic', 'Alter'),
  'GET /topics/:topic/timeline': on('topic', 'Describe'),
  'GET /topics/:topic/records': on('topic', 'Read'),
  'GET /topics/:topic/records/search': on('topic', 'Read'),
  'GET /topics/:topic/records/tail': on('topic', 'Read'),
  'GET /topics/:topic/records/export': on('topic', 'Read'),
  'GET /topics/:topic/partitions/:partition/records/:offset': on('topic', 'Read'),
  'GET /topics/:topic/partitions/:partition/records/:offset/key': on('topic', 'Read'),
  'GET /topics/:topic/partitions/:partition/records/:offset/value': on('topic', 'Read'),
  'POST /topics/:topic/records': on('topic', 'Write'),
  'POST /topics/:topic/records/resend': {
    topic: 'the right Read on the source topic, and Write on the target topic',
  },
  'POST /topics/:topic/records/delete': on('topic', 'Delete'),
  'GET /kept-records': on('topic', 'Describe'),
  'GET /topics/:topic/kept-records/count': on('topic', 'Read'),
  'GET /topics/:topic/kept-records/export': on('topic', 'Read'),
  'POST /topics/:topic/kept-records/produce': { topic: 'the rights Read and Write on the topic' },
  'POST /topics/:topic/kept-records/destroy': on('topic', 'Delete'),
  'GET /groups/:group': on('group', 'Describe'),
  'DELETE /groups/:group': on('group', 'Delete'),
  'GET /groups/:group/reset-preview': { ...on('group', 'Describe'), ...on('topic', 'Describe') },
  'PATCH /groups/:group/offsets': { ...on('group', 'Read'), ...on('topic', 'Read') },
  'DELETE /groups/:group/offsets/:topic': { ...on('group', 'Delete'), ...on('topic', 'Read') },
  'GET /groups/:group/settings': on('group', 'DescribeConfigs'),
  'PATCH /groups/:group/settings': on('group', 'AlterConfigs'),
  'GET /groups/:group/dead-letters': { ...on('group', 'DescribeConfigs'), ...on('topic', 'Read') },
  'POST /groups/:group/dead-letters/send-back': {
    group: 'the rights Describe and DescribeConfigs on the group',
    topic: 'the rights Read and Write on the dead-letter topic, and Write on the source topic',
  },
  'GET /clients': on('cluster', 'Describe'),
  'GET /clients/:client': on('cluster', 'Describe'),
  'GET /topics/:topic/clients': { ...on('cluster', 'Describe'), ...on('topic', 'Describe') },
  'GET /access/rules': on('cluster', 'Describe'),
  'POST /access/rules': on('cluster', 'Alter'),
  'DELETE /access/rules': on('cluster', 'Alter'),
  'GET /access/users': on('cluster', 'Describe'),
  'POST /access/users': on('cluster', 'Alter'),
  'PUT /access/users/:user/password': on('cluster', 'Alter'),
  'DELETE /access/users/:user': on('cluster', 'Alter'),
  'GET /access/quotas': on('cluster', 'DescribeConfigs'),
  'PUT /access/quotas': on('cluster', 'AlterConfigs'),
} satisfies Partial<Record<keyof ApiRoutes, NeededRights>>;

/** Returns undefined if the error is no refusal, or if the right of that route is not listed. */
export function missingRightText(error: ApiError, route: string): string | undefined {
  const type = refusedTypes.get(error.code);
  const needed = type && rightsOfRoutes[route]?.[type];
  if (needed === undefined) return undefined;
  if (type === 'cluster') return `This needs ${needed}.`;
  const resource = error instanceof PartitionError ? error.resource.replace(/-\d+$/, '') : error.resource;
  return `The brokers refuse access to ${resource}. This needs ${needed}.`;
}
