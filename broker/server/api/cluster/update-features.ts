// UpdateFeatures (key 57, KIP-584), versions 0-2. Either all changes succeed or none.
//
// Changes by version: v1 upgrade types and dry run (KIP-778) · v2 no result for each feature (KIP-1022)

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  updateFeaturesApi,
  updateFeaturesResponse,
  updateFeaturesResponseResult,
} from '../../../../common/protocol/generated/update-features.ts';
import { orRefusal, type AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function updateFeaturesRoute({
  controller,
  voterIds = () => [],
}: Pick<AdminDependencies, 'controller' | 'voterIds'>): AnyRoute {
  return route(updateFeaturesApi, {
    guard: (guards) => guards.updateFeatures,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request, { apiVersion }) => {
      const work = controller
        .propose('updateFeatures', { ...request, voterIds: voterIds() })
        .then((error) => {
          if (error.errorCode !== errorCode.NONE) {
            const errorMessage = `The update failed for all features since the following feature had an error: ${error.errorMessage}`;
            return updateFeaturesResponse({ errorCode: error.errorCode, errorMessage });
          }
          const results =
            apiVersion > 1
              ? []
              : request.featureUpdates.map(({ feature }) => updateFeaturesResponseResult({ feature }));
          return updateFeaturesResponse({ results });
        });
      return orRefusal(work, (code, errorMessage) =>
        updateFeaturesResponse({ errorCode: code, errorMessage }),
      );
    },
    failure: (_request, code) => updateFeaturesResponse({ errorCode: code }),
  });
}
