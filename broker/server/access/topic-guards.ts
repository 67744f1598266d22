// Guards of the APIs that create, change and delete topics, and of those for configurations. Each change goes to the audit log.

import { zeroUuid } from '../../../common/base/uuid.ts';
import { configResourceType } from '../../core/metadata/configs.ts';
import type { AclOperation } from '../../../common/protocol/acl-codes.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from '../../../common/protocol/generated/alter-configs.ts';
import type {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../../common/protocol/generated/create-partitions.ts';
import type {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../common/protocol/generated/create-topics.ts';
import type {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../common/protocol/generated/delete-topics.ts';
import type {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from '../../../common/protocol/generated/describe-configs.ts';
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../../common/protocol/generated/incremental-alter-configs.ts';
import { isOwnerConfig } from '../../../common/protocol/operator-memory.ts';
import type { Access } from './access.ts';
import { after, type Checker, type Denial, denial, each, type Guard, succeeded } from './guard.ts';

export const createTopics: Guard<CreateTopicsRequest, CreateTopicsResponse> = after(
  each(['topics', 'topics'], ({ name }, call) =>
    call.allows('Create', 'Cluster') ? undefined : denial(call, 'Create', 'Topic', name),
  ),
  ({ topics }, call, { validateOnly }) => {
    for (const topic of succeeded(topics)) {
      if (!validateOnly) call.onChanged(`Topic:${topic.name}`);
      if (call.allows('DescribeConfigs', 'Topic', topic.name)) continue;
      topic.topicConfigErrorCode = errorCode.TOPIC_AUTHORIZATION_FAILED;
      topic.numPartitions = -1;
      topic.replicationFactor = -1;
      topic.configs = [];
    }
  },
);

export const createPartitions: Guard<CreatePartitionsRequest, CreatePartitionsResponse> = after(
  each(['topics', 'results'], ({ name }, call) => denial(call, 'Alter', 'Topic', name)),
  ({ results }, call, { topics, validateOnly }) => {
    if (validateOnly) return;
    const counts = new Map(topics.map(({ name, count }) => [name, count]));
    for (const { name } of succeeded(results))
      call.onChanged(`Topic:${name}`, `${counts.get(name)} partitions`);
  },
);

/** A client that may only describe a name learns that the topic does not exist. The controller never gets such a name. */
function deletionDenial(name: string, call: Checker): Denial {
  if (call.allows('Delete', 'Cluster')) return undefined;
  const code = denial(call, 'Describe', 'Topic', name);
  if (code !== undefined || call.allows('Delete', 'Topic', name)) return code;
  return call.topics.visibleByName.has(name)
    ? denial(call, 'Delete', 'Topic', name)
    : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

type DeletionGuard = Guard<DeleteTopicsRequest, DeleteTopicsResponse>;

const byName: DeletionGuard = each(['topicNames', 'responses'], deletionDenial);

const byNameOrId: DeletionGuard = each(['topics', 'responses'], ({ name, topicId }, call) => {
  if (name !== null) return deletionDenial(name, call);
  if (topicId === zeroUuid || call.allows('Delete', 'Cluster')) return undefined;
  const topic = call.topics.visibleById.get(topicId);
  return topic === undefined ? errorCode.UNKNOWN_TOPIC_ID : denial(call, 'Delete', 'Topic', topic.name);
});

export const deleteTopics = (deletionByIdVersion: number): DeletionGuard =>
  after(
    (request, call) => (call.apiVersion >= deletionByIdVersion ? byNameOrId : byName)(request, call),
    ({ responses }, call) => {
      for (const { name } of succeeded(responses)) call.onChanged(`Topic:${name}`);
      for (const result of responses) {
        const name = call.topics.visibleById.get(result.topicId)?.name;
        if (name !== undefined && call.allows('Describe', 'Topic', name)) result.name ??= name;
      }
    },
  );

interface ConfiguredResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

const ownerType: Partial<Record<number, 'Topic' | 'Group'>> = {
  [configResourceType.topic]: 'Topic',
  [configResourceType.group]: 'Group',
};

/** All configurations except those of topics and groups belong to the cluster. */
const configDenial =
  (operation: AclOperation) =>
  ({ resourceType, resourceName }: ConfiguredResource, call: Checker): Denial => {
    const type = ownerType[resourceType];
    return type === undefined
      ? denial(call, operation, 'Cluster')
      : denial(call, operation, type, resourceName);
  };

const clusterResourceKind: Partial<Record<number, string>> = {
  [configResourceType.brokerLogger]: 'BrokerLogger',
  [configResourceType.clientMetrics]: 'ClientMetrics',
};

const resourceText = ({ resourceType, resourceName }: ConfiguredResource): string =>
  `${ownerType[resourceType] ?? clusterResourceKind[resourceType] ?? 'Broker'}:${resourceName}`;

export const describeConfigs: Guard<DescribeConfigsRequest, DescribeConfigsResponse> = each(
  ['resources', 'results'],
  configDenial('DescribeConfigs'),
);

interface ChangedResource extends ConfiguredResource {
  readonly configs: readonly { readonly name: string }[];
}

interface ConfigChanges {
  readonly resources: readonly ChangedResource[];
  readonly validateOnly: boolean;
}

/**
 * The operator is a super user. Its owner settings decide which ACLs, users and subjects it changes and deletes. So a change of these
 * settings needs the right that DeleteAcls needs.
 */
function changeDenial(resource: ChangedResource, call: Checker): Denial {
  const changesOwner =
    resource.resourceType === configResourceType.broker &&
    resource.configs.some(({ name }) => isOwnerConfig(name));
  return (
    configDenial('AlterConfigs')(resource, call) ??
    (changesOwner ? denial(call, 'Alter', 'Cluster') : undefined)
  );
}

/** The audit log gets the names of the configurations. Their values may be secrets. */
function auditConfigs(
  { responses }: AlterConfigsResponse,
  access: Access,
  { resources, validateOnly }: ConfigChanges,
): void {
  if (validateOnly) return;
  const changed = new Set(succeeded(responses).map(resourceText));
  for (const resource of resources)
    if (changed.has(resourceText(resource)))
      access.onChanged(resourceText(resource), resource.configs.map(({ name }) => name).join(', '));
}

export const alterConfigs: Guard<AlterConfigsRequest, AlterConfigsResponse> = after<
  AlterConfigsRequest,
  AlterConfigsResponse
>(each(['resources', 'responses'], changeDenial), auditConfigs);

export const incrementalAlterConfigs: Guard<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> =
  after<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
    each(['resources', 'responses'], changeDenial),
    auditConfigs,
  );
