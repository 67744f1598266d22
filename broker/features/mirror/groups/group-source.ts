// One mirror, as the copy of groups sees it: its settings, its topics, and the connections to its source cluster.

import { ClientClosedError } from '../../../../client/errors.ts';
import type { MirrorImage } from '../../../core/metadata/feature-records/mirrors.ts';
import { followsSource } from '../../../core/metadata/feature-records/topic-mirror.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { SourceContact } from '../rules/groups/source-contact.ts';
import { type MirrorSettings, mirrorSettingsOf } from '../rules/mirror-settings.ts';
import type { GroupCopyDependencies } from './group-copy-dependencies.ts';
import { SourceCoordinators } from './source-coordinators.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';

/** It is replaced when a setting of the mirror changes. */
export class GroupSource {
  readonly mirror: MirrorImage;
  readonly settings: MirrorSettings;
  readonly contact: SourceContact = new SourceContact();
  /** Owns all work for the groups of this mirror. */
  readonly tasks: Tasks;
  readonly #dependencies: GroupCopyDependencies;
  #opening: Promise<SourceCoordinators> | undefined;

  constructor(dependencies: GroupCopyDependencies, mirror: MirrorImage) {
    this.#dependencies = dependencies;
    this.tasks = dependencies.tasks.child('groups');
    this.mirror = mirror;
    this.settings = mirrorSettingsOf(mirror.settings);
  }

  /** Returns the topics of the mirror that are not promoted or stopped, by name. */
  topics(isWanted: (topic: TopicImage) => boolean = () => true): Map<string, TopicImage> {
    const topics = new Map<string, TopicImage>();
    for (const topic of this.#dependencies.image().topics.visibleById.values())
      if (topic.mirror?.mirror === this.mirror.name && followsSource(topic) && isWanted(topic))
        topics.set(topic.name, topic);
    return topics;
  }

  /** True if the mirror copies the group, and this broker has loaded it as its coordinator. */
  covers(groupId: string): boolean {
    return this.#dependencies.groups.machineOf(groupId) !== undefined && this.settings.selectsGroup(groupId);
  }

  /** Rejects with a KafkaClientError. */
  coordinators(): Promise<SourceCoordinators> {
    if (this.tasks.isStopped) return Promise.reject(new ClientClosedError());
    if (this.#opening !== undefined) return this.#opening;
    const opening = this.#dependencies.sources
      .open(this.mirror, 'groups')
      .then((cluster) => new SourceCoordinators(cluster));
    this.#opening = opening;
    opening.catch(() => {
      if (this.#opening === opening) this.#opening = undefined;
    });
    return opening;
  }

  /** Closes the connections. They are opened again when they are needed. */
  disconnect(): void {
    // A failure to open was reported to the caller of `coordinators`.
    this.#opening?.then(({ cluster }) => cluster.close()).catch(() => undefined);
    this.#opening = undefined;
  }

  close(): void {
    this.tasks.cancel();
    this.disconnect();
  }
}
