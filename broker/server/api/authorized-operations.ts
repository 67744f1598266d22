// The operations that a client may perform on a topic, a group or the cluster, as a bit set (KIP-430). The position of a bit is the
// number of the operation. Without an authorizer, clients may perform all operations.

import { clusterResourceName } from '../../../common/protocol/acl-codes.ts';
import { operationBits } from '../../../common/protocol/acl-rights.ts';
import type { Access } from '../access/access.ts';

/** Value of the field when the request does not ask for authorized operations. */
export const operationsNotRequested = -2147483648;

const ofAll = operationBits('Describe', 'DescribeConfigs', 'AlterConfigs');
const ofTopics = ofAll | operationBits('Read', 'Write', 'Create', 'Delete', 'Alter');
const ofGroups = ofAll | operationBits('Read', 'Delete');
const ofCluster = ofAll | operationBits('Create', 'Alter', 'ClusterAction', 'IdempotentWrite');

export const topicOperations = (access: Access | undefined, name: string): number =>
  ofTopics & (access?.operationsOn('Topic', name) ?? ofTopics);

export const groupOperations = (access: Access | undefined, groupId: string): number =>
  ofGroups & (access?.operationsOn('Group', groupId) ?? ofGroups);

export function clusterOperations(access: Access | undefined): number {
  if (access === undefined) return ofCluster;
  const mayKnow = access.allows('Describe', 'Cluster', clusterResourceName);
  return mayKnow ? ofCluster & access.operationsOn('Cluster', clusterResourceName) : 0;
}
