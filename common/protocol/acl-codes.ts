// The numbers of resource types, pattern types, operations and permissions in ACLs (KIP-140, KIP-290).

/** Matches each value in a filter. */
export const anyCode = 1;
/** In a filter: all patterns that apply to a resource name. */
export const matchCode = 2;

export const resourceTypeCode = {
  Topic: 2,
  Group: 3,
  Cluster: 4,
  TransactionalId: 5,
  DelegationToken: 6,
  User: 7,
} as const;

export const patternTypeCode = { literal: 3, prefixed: 4 } as const;

export const operationCode = {
  All: 2,
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
  CreateTokens: 13,
  DescribeTokens: 14,
  TwoPhaseCommit: 15,
} as const;

export const permissionCode = { deny: 2, allow: 3 } as const;

export type AclResourceType = keyof typeof resourceTypeCode;
export type AclPatternType = keyof typeof patternTypeCode;
export type AclOperation = keyof typeof operationCode;
export type AclPermission = keyof typeof permissionCode;

/** The only name of a resource of type Cluster. */
export const clusterResourceName = 'kafka-cluster';
/** As a literal resource name or as a host, it stands for all. */
export const wildcard = '*';

/** An ACL as the protocol and the metadata log have it. */
export interface CodedAcl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

/** The filter of DescribeAcls and DeleteAcls. Null matches each value. */
export interface CodedAclFilter {
  readonly resourceTypeFilter: number;
  readonly resourceNameFilter: string | null;
  readonly patternTypeFilter: number;
  readonly principalFilter: string | null;
  readonly hostFilter: string | null;
  readonly operation: number;
  readonly permissionType: number;
}
