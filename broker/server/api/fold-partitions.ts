// FoldPartitions (key 1020), version 0. Reduces the partitions of a topic to a divisor. The count from before undoes a running fold.
// CreatePartitions never does this: programs send it with an old count and rely on its error.

import { foldPartitionsApi, foldPartitionsResponse } from '../../protocol/generated/fold-partitions.ts';
import { type AdminDependencies, orRefusal } from './admin-dependencies.ts';
import { type AnyRoute, route } from './route.ts';

export const foldPartitionsRoute = ({
  controller,
  voterIds = () => [],
}: Pick<AdminDependencies, 'controller' | 'voterIds'>): AnyRoute =>
  route(foldPartitionsApi, {
    handle: (request) =>
      orRefusal(
        controller
          .propose('foldPartitions', { ...request, voterIds: voterIds() })
          .then(foldPartitionsResponse),
        (errorCode, errorMessage) => ({ errorCode, errorMessage }),
      ),
    failure: (_, errorCode) => foldPartitionsResponse({ errorCode }),
  });
