// The settings of a topic that stay a matter of each cluster, so a mirror does not copy them.
//
// A mirror copies the settings that say which records a topic accepts and keeps. Settings about replicas, disks and the bucket are local,
// because the two clusters have different brokers. So is the state that a cluster or its operator keeps in settings.

const localSettings: ReadonlySet<string> = new Set([
  'caudal.balance.enable',
  'caudal.offset.gap',
  'caudal.ordering.barrier',
  'caudal.ordering.outcome',
  'caudal.owner',
  'caudal.registry.owned',
  'caudal.replication.factor',
  'caudal.retention.paused',
  'file.delete.delay.ms',
  'follower.replication.throttled.replicas',
  'leader.replication.throttled.replicas',
  'min.insync.replicas',
  'preallocate',
  'unclean.leader.election.enable',
]);

export const isLocalTopicSetting = (name: string): boolean =>
  localSettings.has(name) || /^(flush|remote|local\.retention)\./.test(name);

/** An item of `topic.properties.exclude` is a name, or the start of names followed by `*`. */
export function isExcludedByList(list: string, name: string): boolean {
  const items = list.split(',').map((item) => item.trim());
  return items.some((item) =>
    item.endsWith('*') ? name.startsWith(item.replace(/\.?\*$/, '')) : item === name,
  );
}
