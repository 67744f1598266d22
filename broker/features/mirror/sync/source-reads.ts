// Reads the topics, settings and ACLs of a source cluster. Each function rejects with the errors of the client.

import type { Cluster } from '../../../../client/cluster.ts';
import { ApiError } from '../../../../client/errors.ts';
import type { CodedAcl } from '../../../../common/protocol/acl-codes.ts';
import { codedAclFilter } from '../../../../common/protocol/acl.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { describeAclsApi } from '../../../../common/protocol/generated/describe-acls.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
  describeConfigsRequestResource,
} from '../../../../common/protocol/generated/describe-configs.ts';
import type { MetadataResponse } from '../../../../common/protocol/generated/metadata.ts';
import { filterOfAllAcls, kafkaPrincipalOf } from '../../../../common/protocol/mirror/foreign-sources.ts';
import { isExcludedTopicSetting } from '../../../core/config/copied-settings.ts';
import { configSource } from '../../../core/config/effective-config.ts';
import { configResourceType } from '../../../core/metadata/configs.ts';
import { type MirrorImage, sourceClusterIdNote } from '../../../core/metadata/feature-records/mirrors.ts';
import { topicNameProblem } from '../../../core/metadata/topic-name.ts';
import type { SourceSetting, SourceSettings } from '../rules/sync/settings-plan.ts';
import type { SourceTopic } from '../rules/sync/source-topic.ts';
import {
  describeMirrorsApi,
  describeMirrorsRequest,
} from '../../../../common/protocol/generated/describe-mirrors.ts';
import type { ReverseMirror } from '../rules/sync/acl-adoption.ts';
import { SourceRefusal } from '../source/source-problem.ts';

/** Returns the topics by name, without the internal ones. */
export function sourceTopicsIn({ topics }: MetadataResponse): Map<string, SourceTopic | ApiError> {
  const found = new Map<string, SourceTopic | ApiError>();
  for (const { name, errorCode: code, isInternal, topicId, partitions } of topics) {
    if (name === null || isInternal || topicNameProblem(name) !== undefined) continue;
    const sorted = partitions.toSorted((one, other) => one.partitionIndex - other.partitionIndex);
    // A broker of a ZooKeeper cluster learns the partitions of a new topic one by one.
    const isComplete = sorted.length > 0 && sorted.every(({ partitionIndex }, at) => partitionIndex === at);
    if (code !== errorCode.NONE || !isComplete) {
      found.set(name, new ApiError(code === errorCode.NONE ? errorCode.LEADER_NOT_AVAILABLE : code, name));
      continue;
    }
    // A partition has more replicas while it moves.
    const replicationFactor = sorted.reduce(
      (least, { replicaNodes }) => Math.min(least, replicaNodes.length),
      Infinity,
    );
    found.set(name, {
      name,
      topicId,
      leaderEpochs: sorted.map(({ leaderEpoch }) => leaderEpoch),
      replicationFactor,
    });
  }
  return found;
}

function originOf(source: number): SourceSetting['origin'] {
  if (source === configSource.dynamicTopic) return 'topic';
  return source === configSource.default ? 'default' : 'broker';
}

/** A wrong default of these settings would delete records that the source keeps. */
const retentionSettings = ['cleanup.policy', 'retention.ms', 'retention.bytes'];

/**
 * The result has an entry for each name. Entries are empty only if the source lacks DescribeConfigs, and
 * `mirror` leaves the retention to the administrator of this cluster.
 */
export async function readSettings(
  source: Cluster,
  names: readonly string[],
  mirror?: MirrorImage,
): Promise<Map<string, SourceSettings | ApiError>> {
  const resources = names.map((resourceName) =>
    describeConfigsRequestResource({
      resourceType: configResourceType.topic,
      resourceName,
      configurationKeys: null,
    }),
  );
  const connection = await source.any();
  if (mirror !== undefined && !connection.serves(describeConfigsApi)) {
    if (retentionSettings.every((name) => isExcludedTopicSetting(mirror.settings, name)))
      return new Map(names.map((name) => [name, new Map()]));
    throw new SourceRefusal(
      'source-error',
      `The source cluster does not serve DescribeConfigs. To use the defaults of this cluster, add ${retentionSettings.join()} to topic.properties.exclude.`,
    );
  }
  const { results } = await connection.request(describeConfigsApi, describeConfigsRequest({ resources }));
  const byName = new Map(results.map((result) => [result.resourceName, result]));
  const settingsOf = (name: string): SourceSettings | ApiError => {
    const result = byName.get(name);
    if (result !== undefined && result.errorCode !== errorCode.NONE)
      return new ApiError(result.errorCode, `the settings of ${name}`);
    const settings = new Map<string, SourceSetting>();
    for (const { name: setting, value, configSource: code } of result?.configs ?? [])
      if (value !== null) settings.set(setting, { value, origin: originOf(code) });
    return settings.size > 0
      ? settings
      : new ApiError(errorCode.UNKNOWN_SERVER_ERROR, name, 'the answer has no settings');
  };
  return new Map(names.map((name) => [name, settingsOf(name)]));
}

/** Returns an error with SECURITY_DISABLED if the source has no authorizer. */
export async function readAcls(source: Cluster, { notes }: MirrorImage): Promise<CodedAcl[] | ApiError> {
  const filter = filterOfAllAcls(notes.get(sourceClusterIdNote));
  const connection = await source.any();
  if (!connection.serves(describeAclsApi)) return new ApiError(errorCode.UNSUPPORTED_VERSION, 'the ACLs');
  const response = await connection.request(describeAclsApi, codedAclFilter(filter));
  if (response.errorCode !== errorCode.NONE) return new ApiError(response.errorCode, 'the ACLs');
  return response.resources.flatMap(({ resourceType, resourceName, patternType, acls }) =>
    acls.map(({ principal, host, operation, permissionType }) => ({
      resourceType,
      resourceName,
      patternType,
      principal: kafkaPrincipalOf(principal, filter),
      host,
      operation,
      permissionType,
    })),
  );
}

/** Returns the mirrors with which the source has copied the cluster `clusterId`. There are none if the user may not describe them. */
export async function readReverseMirrors(source: Cluster, clusterId: string): Promise<ReverseMirror[]> {
  const connection = await source.any();
  if (!connection.serves(describeMirrorsApi)) return [];
  const response = await connection.request(describeMirrorsApi, describeMirrorsRequest({}));
  const { errorCode: code, errorMessage, mirrors } = response;
  if (code === errorCode.CLUSTER_AUTHORIZATION_FAILED) return [];
  if (code !== errorCode.NONE) throw new ApiError(code, 'the mirrors of the source cluster', errorMessage);
  return mirrors
    .filter(({ sourceClusterId }) => sourceClusterId === clusterId)
    .map(({ state, configs }) => ({
      settings: new Map(
        configs.flatMap(({ name, value }) =>
          value !== null && name.startsWith('acls.') ? [[name, value]] : [],
        ),
      ),
      hasEnded: state === 'stopped' || state === 'promoted',
    }));
}
