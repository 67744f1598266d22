// IncrementalAlterConfigs (key 44, KIP-339), versions 0-1.
//
// Operations: 0 set, 1 delete, 2 append, 3 subtract. Append and subtract are only for lists. They change the value of the resource
// itself, or the default if it has none. For a broker, a configuration that needs a restart is rejected. Changes of loggers do not
// reach this route (broker-loggers.ts).
//
// Changes by version: v1 flexible

import {
  incrementalAlterConfigsApi,
  type IncrementalAlterConfigsRequestConfig,
} from '../../../../common/protocol/generated/incremental-alter-configs.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { configAlterationRoute, operations } from './config-alteration.ts';
import type { AnyRoute } from '../../route.ts';

export function incrementalAlterConfigsRoute(
  dependencies: Pick<AdminDependencies, 'controller' | 'logger'>,
): AnyRoute {
  return configAlterationRoute(incrementalAlterConfigsApi, dependencies, {
    guard: (guards) => guards.incrementalAlterConfigs,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    replace: false,
    changeOf: ({ name, configOperation, value }: IncrementalAlterConfigsRequestConfig) => ({
      name,
      operation: operations[configOperation],
      value,
    }),
  });
}
