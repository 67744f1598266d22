// The feed that tells clients of the admin port which topics and groups have changed.

import { ChangeFeed } from '../host/changes/change-feed.ts';
import { reportMetadataChanges } from '../host/changes/change-sources.ts';
import { changeFeedLimits } from '../limits.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';

export interface ChangesPart extends Part {
  readonly changes: ChangeFeed;
}

export function changesPart({ ports: { timers, random } }: BrokerContext): ChangesPart {
  const changes = new ChangeFeed({ timers, processId: random.uuid(), limits: changeFeedLimits });
  return {
    changes,
    onMetadata: (delta) => reportMetadataChanges(changes, delta),
    stop: () => changes.close(),
  };
}
