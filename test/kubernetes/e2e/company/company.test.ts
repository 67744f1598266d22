/** What a company brings to a real Kubernetes, and what must not harm it. The stories share one cluster and one operator. */
import { after, before, describe } from 'node:test';
import { skipOnOtherClusters } from '../platform.ts';
import { operatorNamespace, StoryPlatform } from '../story-platform.ts';
import { describeEdge } from './edge.ts';
import { describeBundle } from './bundle.ts';
import { describeTeams } from './teams.ts';
import { describeVolumes } from './volumes.ts';
import { describeRepair } from './repair.ts';
import { describeSafety } from './safety.ts';

describe('in a company', { skip: await skipOnOtherClusters(), concurrency: 3 }, () => {
  const shared = new StoryPlatform();
  before(async () => {
    await shared.start();
    await shared.kube(operatorNamespace).install();
  });
  after(() => shared.stop());
  describeEdge(shared);
  describeBundle(shared);
  describeTeams(shared);
  describeVolumes(shared);
  describeRepair(shared);
  describeSafety(shared);
});
