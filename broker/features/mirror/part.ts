// Mirrors copy topics from other clusters, with the same offsets. Their work is loaded when the metadata has a mirror.

import type { MetricRegistry } from '../../../common/base/metrics.ts';
import { mirrorSettingsResourceType, mirrorsIn } from '../../core/metadata/feature-records/mirrors.ts';
import type { MirrorRequests } from './driver/mirror-requests.ts';
import { onDemand } from '../../host/on-demand.ts';
import { MirrorGate } from './routes/mirror-gate.ts';
import { surveyMirrorRoute } from './routes/survey-mirror.ts';
import type { Part } from '../../parts/part.ts';
import type { MirrorDependencies } from './running-mirrors.ts';

export interface MirrorPart extends Part {
  /** Loads the code of mirrors. The part `admin` serves AlterMirror and DescribeMirrors with it. */
  readonly mirrorRequests: () => Promise<MirrorRequests>;
}

export function mirrorPart(dependencies: MirrorDependencies): MirrorPart {
  const { context } = dependencies;
  let metrics: MetricRegistry | undefined;
  const mirrors = onDemand({
    importCode: () => import('./running-mirrors.ts'),
    create: ({ RunningMirrors }) => {
      const running = new RunningMirrors(dependencies);
      if (metrics !== undefined) running.observe(metrics);
      return running;
    },
    stop: (running) => running.close(),
  });
  const { clock, timers } = context.ports;
  const { replicas, membership } = dependencies.partitions;
  const gate = new MirrorGate({
    replicas,
    membership,
    clock,
    timers,
    image: () => context.image(),
    forwarder: () => mirrors.loaded?.forwarder,
  });
  return {
    gate,
    routes: [surveyMirrorRoute((request) => mirrors.loaded?.survey(request))],
    mirrorRequests: async () => (await mirrors.load()).requests,
    unreservedNames: async (names) => (await mirrors.load()).reservedNames.unreserved(names),
    start: () => {
      if (mirrorsIn(context.image()).length > 0) mirrors.loadInBackground(context.ports);
    },
    observe: (registry) => {
      metrics = registry;
      mirrors.loaded?.observe(registry);
    },
    onMetadata: (delta) => {
      gate.onMetadata();
      if (mirrors.loaded !== undefined) mirrors.loaded.onMetadata(delta);
      else if (delta.configs.changedResources.some(({ type }) => type === mirrorSettingsResourceType))
        mirrors.loadInBackground(context.ports);
    },
    onLateLeader: (topic) => mirrors.loaded?.onLateLeader(topic),
    stop: () => {
      gate.stop();
      mirrors.stop();
    },
  };
}
