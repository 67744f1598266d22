// Feeds the change feed from committed metadata and from the group coordinator.

import type { ConfigResource } from '../../core/metadata/configs.ts';
import { configResourceType } from '../../core/metadata/configs.ts';
import type { MetadataDelta } from '../../core/metadata/delta.ts';
import { type GroupObserver, noGroupObserver } from '../coordinator/group-observer.ts';
import type { ChangeFeed } from './change-feed.ts';
import { idInHiddenName } from '../../../common/protocol/hidden-name.ts';

/** Reports the topics and groups that a committed metadata change affects. */
export function reportMetadataChanges(feed: ChangeFeed, { topics, configs }: MetadataDelta): void {
  for (const { name } of topics.deleted.values()) tellTopic(feed, name);
  for (const { before } of topics.renamed()) tellTopic(feed, before.name);
  for (const { after } of topics.changed.values()) tellTopic(feed, after.name);
  for (const resource of configs.changedResources) tellConfigs(feed, resource);
}

function tellTopic(feed: ChangeFeed, name: string): void {
  if (idInHiddenName(name) === undefined) feed.topicChanged(name);
}

function tellConfigs(feed: ChangeFeed, { type, name }: ConfigResource): void {
  if (type === configResourceType.topic) tellTopic(feed, name);
  else if (type === configResourceType.group) feed.groupChanged(name);
  // Defaults apply to every topic and group.
  else if (type === configResourceType.broker) feed.reset();
}

/** `isLoading`: some groups are still being loaded. The feed is reset only after all of them are loaded. */
export function groupChangesTo(feed: ChangeFeed, isLoading: () => boolean): GroupObserver {
  return {
    ...noGroupObserver,
    onGroupsLoaded: () => {
      if (!isLoading()) feed.reset();
    },
    onGroupChanged: (groupId) => feed.groupChanged(groupId),
    onGroupGone: (groupId) => feed.groupChanged(groupId),
  };
}
