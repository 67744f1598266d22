// The work of a broker for the groups of all mirrors: it copies their offsets, and decides when their members may start here. Each broker
// does that for the groups that it coordinates.

import type {
  SurveyMirrorRequest,
  SurveyMirrorResponse,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import type { CatalogTopic } from '../../../core/group/topic-catalog.ts';
import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import { mirrorSettingsResourceType, mirrorsIn } from '../../../core/metadata/feature-records/mirrors.ts';
import {
  type InternalTopics,
  offsetsTopic,
  offsetsTopicName,
} from '../../../host/coordinator/internal-topics.ts';
import { mayJoin } from '../rules/groups/group-start.ts';
import type { MemberJudge } from './mirror-member-gate.ts';
import type { MirrorWorker } from '../mirror-worker.ts';
import { FinalOffsets } from './final-offsets.ts';
import type { GroupCopyDependencies } from './group-copy-dependencies.ts';
import { GroupRounds } from './group-rounds.ts';
import { GroupSource } from './group-source.ts';
import { OffsetStore, type OffsetStoreDependencies } from './offset-store.ts';
import { WaitingMembers } from './waiting-members.ts';
import type { MemberWait } from '../../../host/coordinator/member-gate.ts';
import type { JoinVerdict } from '../../../core/group/join-verdict.ts';
import { wholeMirror } from '../rules/outcomes.ts';

export type GroupWorkerDependencies = Omit<GroupCopyDependencies, 'store'> &
  OffsetStoreDependencies & { readonly internalTopics: Pick<InternalTopics, 'ensure'> };

interface MirrorGroups {
  readonly source: GroupSource;
  readonly rounds: GroupRounds;
  readonly waiting: WaitingMembers;
  /** By the attempt of their promotion. */
  readonly finals: Map<number, FinalOffsets>;
}

const tickMs = 500;

export class MirrorGroupWorker implements MirrorWorker, MemberJudge {
  readonly #dependencies: GroupCopyDependencies & GroupWorkerDependencies;
  readonly #mirrors = new Map<string, MirrorGroups>();

  constructor(dependencies: GroupWorkerDependencies) {
    this.#dependencies = { ...dependencies, store: new OffsetStore(dependencies) };
    this.#reconcile();
    dependencies.tasks.repeat(0, () => this.#tick());
  }

  onMetadata({ configs, topics }: MetadataDelta): void {
    if (configs.changedResources.some(({ type }) => type === mirrorSettingsResourceType)) this.#reconcile();
    if (!topics.changed.values().some(({ after }) => after.mirror !== undefined)) return;
    for (const { waiting } of this.#mirrors.values()) waiting.onTopicsChanged();
  }

  async judge(groupId: string, topics: readonly CatalogTopic[] | undefined): MemberWait {
    const waits: Promise<JoinVerdict>[] = [];
    for (const [name, { source, waiting }] of this.#mirrors) {
      const names = (topics ?? []).filter(({ mirror }) => mirror?.mirror === name).map((topic) => topic.name);
      const isConcerned = topics === undefined ? source.topics().size > 0 : names.length > 0;
      if (isConcerned && source.settings.selectsGroup(groupId)) waits.push(waiting.judge(groupId, names));
    }
    return (await Promise.all(waits)).find((verdict) => verdict.kind === 'wait') ?? mayJoin;
  }

  waitReason(groupId: string): string | undefined {
    for (const [name, { waiting }] of this.#mirrors) {
      const verdict = waiting.lastVerdict(groupId);
      if (verdict.kind === 'wait') return `Mirror ${name}: ${verdict.reason}`;
    }
    return undefined;
  }

  survey({ name, finalOffsetsAttempt }: SurveyMirrorRequest, answer: SurveyMirrorResponse): void {
    const mirror = this.#mirrors.get(name);
    if (mirror === undefined) return;
    const { source, rounds, waiting, finals } = mirror;
    if (rounds.problem !== undefined) answer.problems.push({ ...rounds.problem, topic: wholeMirror });
    // No promotion waits for final offsets.
    if (finalOffsetsAttempt < 0) {
      const reports = [...rounds.reports(), ...waiting.reports()];
      answer.groups = [...new Map(reports.map((report) => [report.groupId, report])).values()];
      return;
    }
    // These surveys are too frequent for the states of thousands of groups.
    const final =
      finals.get(finalOffsetsAttempt) ?? new FinalOffsets(this.#dependencies, source, finalOffsetsAttempt);
    finals.set(finalOffsetsAttempt, final);
    final.copyMissing();
    answer.finalOffsetsPartitions = final.completePartitions();
    if (final.problem !== undefined) answer.problems.push({ ...final.problem, topic: wholeMirror });
  }

  close(): void {
    for (const mirror of this.#mirrors.values()) closeMirror(mirror);
  }

  #reconcile(): void {
    const images = new Map(mirrorsIn(this.#dependencies.image()).map((mirror) => [mirror.name, mirror]));
    for (const [name, mirror] of this.#mirrors) {
      if (images.get(name)?.settings === mirror.source.mirror.settings) continue;
      closeMirror(mirror);
      this.#mirrors.delete(name);
    }
    for (const [name, image] of images) {
      if (this.#mirrors.has(name)) continue;
      const source = new GroupSource(this.#dependencies, image);
      const rounds = new GroupRounds(this.#dependencies, source);
      this.#mirrors.set(name, {
        source,
        rounds,
        waiting: new WaitingMembers(this.#dependencies, source),
        finals: new Map(),
      });
    }
  }

  #tick(): number {
    const { image, internalTopics } = this.#dependencies;
    for (const { source, waiting, finals } of this.#mirrors.values()) {
      waiting.forgetIdle();
      for (const [attempt, final] of finals) if (final.topics().size === 0) finals.delete(attempt);
      // The first request for a coordinator usually creates this topic. A standby may never get one, but must store the copied offsets.
      if (!image().topics.visibleByName.has(offsetsTopicName) && source.topics().size > 0)
        void internalTopics.ensure(offsetsTopic);
    }
    return tickMs;
  }
}

function closeMirror({ source, waiting }: MirrorGroups): void {
  source.close();
  waiting.close();
}
