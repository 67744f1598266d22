// Sends changes of configurations to the active controller on another node.

import type { AlterConfigsCommand, AlterConfigsResult } from '../../core/controller/config-change.ts';
import type { ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  incrementalAlterConfigsRequest,
  type IncrementalAlterConfigsRequest,
  incrementalAlterConfigsRequestConfig,
  incrementalAlterConfigsRequestResource,
  type IncrementalAlterConfigsResponse,
} from '../../../common/protocol/generated/incremental-alter-configs.ts';

const operationCode = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

/** The command must not be one that replaces all values. */
export const configsRequest = ({
  resources,
  validateOnly,
}: AlterConfigsCommand): IncrementalAlterConfigsRequest =>
  incrementalAlterConfigsRequest({
    validateOnly,
    resources: resources.map(({ resource, changes }) =>
      incrementalAlterConfigsRequestResource({
        resourceType: resource.type,
        resourceName: resource.name,
        configs: changes.map(({ name, operation, value }) =>
          incrementalAlterConfigsRequestConfig({
            name,
            value,
            configOperation: operationCode[operation ?? 'set'],
          }),
        ),
      }),
    ),
  });

export const configsResults = ({ responses }: IncrementalAlterConfigsResponse): AlterConfigsResult[] =>
  responses.map(({ resourceType, resourceName, errorCode, errorMessage }) => ({
    resource: { type: resourceType, name: resourceName },
    errorCode: errorCode as ErrorCode,
    errorMessage,
  }));
