// Names of the settings in which the Kubernetes operator stores what it must not forget. They are in the metadata, so they outlast the
// resources, and restore points have them. The brokers store them, and do not act on them.

/** A setting of a group: the resets that ConsumerGroup resources have asked for, with their results. */
export const resetHistoryConfig = 'caudal.reset.history';

/** A cluster-wide setting with this prefix and the name of a user: the User resource that manages this user. */
export const userOwnerConfigPrefix = 'caudal.user.owner.';

/** A cluster-wide setting with this prefix and the name of a subject: the namespace of the Schema resource that manages this subject. */
export const subjectOwnerConfigPrefix = 'caudal.schema.owner.';

/**
 * With this prefix and the name of a subject: `NAMESPACE/NAME` of its Schema, once two have named it. No subject of a resource begins with a
 * slash, and older brokers accept the name.
 */
export const subjectHolderConfigPrefix: string = `${subjectOwnerConfigPrefix}/`;

/** Cluster-wide settings with this prefix and a number: lists of the ACLs that the operator has created for the groups of a BrokerCluster. */
export const aclOwnerConfigPrefix = 'caudal.acl.owner.';

export const isOwnerConfig = (name: string): boolean =>
  name.startsWith(userOwnerConfigPrefix) ||
  name.startsWith(subjectOwnerConfigPrefix) ||
  name.startsWith(aclOwnerConfigPrefix);

/** A setting of a mirror: the settings, pauses and promotions that its Mirror resource has asked for. */
export const mirrorMemoryConfig = 'caudal.operator.memory';
