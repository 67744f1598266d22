// RestoreTopic (key 1075), version 0. An administrator begins the restore of one topic, and then asks until it has ended.

import {
  restoreTopicApi,
  restoreTopicResponse,
} from '../../../../common/protocol/generated/restore-topic.ts';
import { type AnyRoute, route } from '../../../server/route.ts';
import { type AdminDependencies, orRefusal } from '../../../server/api/admin-dependencies.ts';

export const restoreTopicRoute = ({
  controller,
  voterIds,
}: Pick<AdminDependencies, 'controller' | 'voterIds'>): AnyRoute =>
  route(restoreTopicApi, {
    // Each action needs the right Alter on the cluster. The text is for the audit log.
    guard: (guards) =>
      guards.clusterChange(({ action, name, source }) => {
        if (action === 'describe') return undefined;
        return action === 'begin'
          ? `restore of topic ${source} as ${name}`
          : `end of the restore of topic ${name}`;
      }),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) =>
      orRefusal(
        controller.propose('restoreTopic', { ...request, voterIds: voterIds?.() ?? [] }),
        (errorCode, errorMessage) => restoreTopicResponse({ errorCode, errorMessage }),
      ),
    failure: (_, errorCode) => restoreTopicResponse({ errorCode }),
  });
