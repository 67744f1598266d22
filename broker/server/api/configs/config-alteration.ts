// The common part of AlterConfigs and IncrementalAlterConfigs. A request about many topics takes several commands of the controller.
// The response has an error code and message per resource, in the order of the request.

import { brokerConfigDefinition } from '../../../core/config/config-tables.ts';
import { configResourceType } from '../../../core/metadata/configs.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import { errorCode as errorCodes } from '../../../../common/protocol/error-codes.ts';
import type { Api } from '../../../../common/protocol/schema.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute, type RoutePolicy } from '../../route.ts';
import { commandParts, executeParts } from '../command-parts.ts';

interface Resource {
  readonly resourceType: number;
  readonly resourceName: string;
}

export interface AlterationRequest<Config> {
  readonly resources: readonly (Resource & { readonly configs: readonly Config[] })[];
  readonly validateOnly: boolean;
}

/** The index is the code of IncrementalAlterConfigs. */
export const operations = ['set', 'delete', 'append', 'subtract'] as const;

interface Change {
  readonly name: string;
  /** Undefined if the protocol does not define the operation code of the request. */
  readonly operation: (typeof operations)[number] | undefined;
  readonly value: string | null;
}

interface ResourceAnswer {
  errorCode: number;
  errorMessage: string | null;
  resourceType: number;
  resourceName: string;
}

export interface AlterationResponse {
  throttleTimeMs: number;
  responses: ResourceAnswer[];
}

export interface AlterationOptions<Config, Request> extends RoutePolicy<Request, AlterationResponse> {
  /** True: configurations that the request does not name return to their defaults. */
  readonly replace: boolean;
  readonly changeOf: (config: Config) => Change;
}

export function configAlterationRoute<Config, Request extends AlterationRequest<Config>>(
  api: Api<Request, AlterationResponse>,
  { controller, logger }: Pick<AdminDependencies, 'controller' | 'logger'>,
  { replace, changeOf, ...policy }: AlterationOptions<Config, NoInfer<Request>>,
): AnyRoute {
  const alter = async (part: Request['resources'], validateOnly: boolean): Promise<ResourceAnswer[]> => {
    const resources = part.map(({ resourceType, resourceName, configs }) => ({
      resource: { type: resourceType, name: resourceName },
      changes: configs.map((config) => changeOf(config)),
    }));
    const results = await controller.propose('alterConfigs', { resources, replace, validateOnly });
    for (const [at, { resource, changes }] of resources.entries())
      if (
        !validateOnly &&
        resource.type === configResourceType.broker &&
        results[at]?.errorCode === errorCodes.NONE
      )
        warnOfUnknownNames(logger, changes);
    return results.map(({ resource, errorCode, errorMessage }) => ({
      errorCode,
      errorMessage,
      resourceType: resource.type,
      resourceName: resource.name,
    }));
  };
  return route(api, {
    ...policy,
    handle({ resources, validateOnly }, context) {
      // The settings of a broker are defaults for the checks of topics, and subscriptions have a common limit.
      const isWhole = resources.some(({ resourceType }) => resourceType !== configResourceType.topic);
      return executeParts(
        context,
        isWhole
          ? [resources]
          : commandParts(
              resources,
              ({ resourceName }) => resourceName,
              () => 1,
            ),
        (part) => alter(part, validateOnly),
        (rest, code, message) => refused({ resources: rest }, code, message).responses,
      ).then(responseOf);
    },
    failure: (request, code) => refused(request, code, null),
  });
}

/** The client gets no error for a misspelled name, so the log must show it. */
function warnOfUnknownNames(logger: Logger, changes: readonly Change[]): void {
  const names = changes
    .filter(({ name, operation }) => operation === 'set' && brokerConfigDefinition(name) === undefined)
    .map(({ name }) => name.slice(0, 255));
  if (names.length > 0)
    logger.warn('unknown broker configurations are stored, but have no effect', { names });
}

const responseOf = (responses: ResourceAnswer[]): AlterationResponse => ({ throttleTimeMs: 0, responses });

const refused = (
  { resources }: { readonly resources: readonly Resource[] },
  errorCode: number,
  errorMessage: string | null,
): AlterationResponse =>
  responseOf(
    resources.map(({ resourceType, resourceName }) => ({
      errorCode,
      errorMessage,
      resourceType,
      resourceName,
    })),
  );
