// Mirrors copy topics from other clusters, with the same offsets. Their work is loaded when the metadata has a mirror.
//
// See `docs/internals/mirror.md#phases`.

import type { TopicClaim } from '../registry/topic-place.ts';
import type { MetricRegistry } from '../../../common/base/metrics.ts';
import { mirrorSettingsResourceType, mirrorsIn } from '../../core/metadata/feature-records/mirrors.ts';
import type { MirrorRequests, MirrorRequestsLoader } from './driver/mirror-requests.ts';
import { onDemand } from '../../host/on-demand.ts';
import { MirrorGate } from './routes/mirror-gate.ts';
import { surveyMirrorRoute } from './routes/survey-mirror.ts';
import type { Part } from '../../parts/part.ts';
import type { MirrorDependencies } from './running-mirrors.ts';
import type { AnyRoute } from '../../server/route.ts';
import { afterMirrorCheck, alterMirrorRoute } from './routes/alter-mirror.ts';
import { describeMirrorsRoute, unlessNoMirror } from './routes/describe-mirrors.ts';
import { alterMirrorApi } from '../../../common/protocol/generated/alter-mirror.ts';
import { describeMirrorsApi } from '../../../common/protocol/generated/describe-mirrors.ts';
import { MirrorMemberGate } from './groups/mirror-member-gate.ts';
import { LogCuts } from './leader/log-cuts.ts';
import { withMirrorRules } from './leader/partition-rules.ts';

export interface MirrorPart extends Part {
  /** Loads the code of mirrors. `mirrorCommandRoutes` need it. */
  readonly mirrorRequests: () => Promise<MirrorRequests>;
}

/** `part` returns undefined until this node has its parts. */
export function mirrorCommandRoutes(part: () => MirrorPart | undefined): AnyRoute[] {
  const load: MirrorRequestsLoader = () => part()?.mirrorRequests();
  return [alterMirrorRoute(load), describeMirrorsRoute(load)];
}

export function mirrorPart(dependencies: MirrorDependencies): MirrorPart {
  const { context } = dependencies;
  const { replicas, membership } = dependencies.partitions;
  const tasks = context.tasks.child('mirror');
  const logCuts = new LogCuts(replicas.store, context.ports.logger, tasks);
  let metrics: MetricRegistry | undefined;
  const memberGate = new MirrorMemberGate(dependencies.groups.groups, context.image);
  dependencies.groups.setMemberGate(memberGate);
  const mirrors = onDemand({
    importCode: () => import('./running-mirrors.ts'),
    create: ({ RunningMirrors }) => {
      const running = new RunningMirrors(dependencies, memberGate, logCuts, tasks);
      if (metrics !== undefined) running.observe(metrics);
      return running;
    },
    stop: (running) => running.close(),
  });
  replicas.extendRules((usual) => withMirrorRules(usual, replicas, logCuts));
  const gate = new MirrorGate({
    replicas,
    membership,
    clock: context.ports.clock,
    tasks,
    image: () => context.image(),
    forwarder: () => mirrors.loaded?.forwarder,
  });
  const mirrorRequests = async (): Promise<MirrorRequests> => (await mirrors.load()).requests;
  return {
    gate,
    routes: [surveyMirrorRoute((request) => mirrors.loaded?.survey(request))],
    mirrorRequests,
    beforeCommand(command) {
      if (command.api === alterMirrorApi) return afterMirrorCheck(command, mirrorRequests);
      return command.api === describeMirrorsApi ? unlessNoMirror(command, context) : command;
    },
    unreservedNames: async (names) => (await mirrors.load()).reservedNames.unreserved(names),
    start: () => {
      if (mirrorsIn(context.image()).length > 0)
        mirrors.loadInBackground({ ...context.ports, tasks: context.tasks });
    },
    observe: (registry) => {
      metrics = registry;
      mirrors.loaded?.observe(registry);
    },
    onMetadata: (delta) => {
      gate.onMetadata();
      if (mirrors.loaded !== undefined) mirrors.loaded.onMetadata(delta);
      else if (delta.configs.changedResources.some(({ type }) => type === mirrorSettingsResourceType))
        mirrors.loadInBackground({ ...context.ports, tasks: context.tasks });
    },
    onLateLeader: (topic) => mirrors.loaded?.onLateLeader(topic),
    stop: () => {
      tasks.cancel();
      mirrors.stop();
    },
  };
}

/** Only a broker with a registry needs this code. */
export const loadTopicClaim = async (): Promise<TopicClaim> =>
  (await import('./rules/cut/replaced-schemas.ts')).claimOnSchemas;
