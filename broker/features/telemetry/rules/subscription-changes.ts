// The checks of the controller for changes of the subscriptions to client metrics.

import { configResourceType, type ConfigResource } from '../../../core/metadata/configs.ts';
import { storedSubscriptions, subscriptionChangeProblem, subscriptionsMax } from './subscription.ts';
import { apiError, type ApiError } from '../../../core/controller/api-error.ts';
import type { ControllerView, ResourceValues } from '../../../core/controller/controller-view.ts';

/**
 * Returns the check for the resources of one request. It limits the patterns that the request compiles, and that each new client is
 * matched with. A deletion is always possible.
 */
export function subscriptionLimit(
  { image }: ControllerView,
  resources: readonly ConfigResource[],
): (values: ResourceValues) => ApiError | undefined {
  const named = resources.filter(isSubscription).map(({ name }) => name);
  const count =
    named.length === 0 ? 0 : new Set([...storedSubscriptions(image.configs).keys(), ...named]).size;
  return ({ resource, after }) =>
    count > subscriptionsMax && isSubscription(resource) && after.size > 0
      ? apiError(
          'POLICY_VIOLATION',
          `A cluster may have at most ${subscriptionsMax} client metrics subscriptions.`,
        )
      : undefined;
}

export function subscriptionError({ resource, before, after }: ResourceValues): ApiError | undefined {
  const problem = isSubscription(resource) ? subscriptionChangeProblem(before, after) : undefined;
  return problem && apiError(problem.error, problem.message);
}

const isSubscription = ({ type }: ConfigResource): boolean => type === configResourceType.clientMetrics;
