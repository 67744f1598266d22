// AlterConfigs (key 33), versions 0-2. Replaces all configurations of a resource: those that the request does not name return to
// their defaults, except the state that the cluster keeps there. Older clients still use it; newer ones use IncrementalAlterConfigs.
//
// Changes by version: v2 flexible

import {
  alterConfigsApi,
  type AlterConfigsRequestConfig,
} from '../../../../common/protocol/generated/alter-configs.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { configAlterationRoute } from './config-alteration.ts';
import type { AnyRoute } from '../../route.ts';

export function alterConfigsRoute(dependencies: Pick<AdminDependencies, 'controller' | 'logger'>): AnyRoute {
  return configAlterationRoute(alterConfigsApi, dependencies, {
    guard: (guards) => guards.alterConfigs,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    replace: true,
    changeOf: ({ name, value }: AlterConfigsRequestConfig) => ({ name, operation: 'set', value }),
  });
}
