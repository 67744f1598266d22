// The resource BROKER_LOGGER of DescribeConfigs and IncrementalAlterConfigs (KIP-412). A broker has one logger, `root`. Its level is not
// in the metadata: a change needs no controller, and lasts until the broker stops.

import { configResourceType } from '../../../core/metadata/configs.ts';
import { logLevels } from '../../../../common/port/logger.ts';
import { errorCode, type ErrorName } from '../../../../common/protocol/error-codes.ts';
import {
  describeConfigsResponseConfig,
  type DescribeConfigsResponseConfig,
} from '../../../../common/protocol/generated/describe-configs.ts';
import {
  incrementalAlterConfigsApi,
  type IncrementalAlterConfigsRequest,
  type IncrementalAlterConfigsRequestConfig,
  type IncrementalAlterConfigsRequestResource,
} from '../../../../common/protocol/generated/incremental-alter-configs.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { type AlterationResponse, operations } from './config-alteration.ts';
import type { AnyRoute } from '../../route.ts';

type Dependencies = Pick<AdminDependencies, 'logger' | 'brokerId'>;

interface LoggerError {
  readonly code: ErrorName;
  readonly message: string;
}

const root = 'root';
const dynamicLoggerSource = 6;
const levelByName = new Map(logLevels.map((level) => [level.toUpperCase(), level]));

const invalid = (message: string): LoggerError => ({ code: 'INVALID_REQUEST', message });

const nodeError = (brokerId: number, name: string): LoggerError | undefined =>
  name === String(brokerId)
    ? undefined
    : invalid(`Unexpected broker id, expected ${brokerId} but received ${name}`);

export function describeLoggers(
  { logger: { level }, brokerId }: Dependencies,
  resourceName: string,
): readonly DescribeConfigsResponseConfig[] | LoggerError {
  const error = nodeError(brokerId, resourceName);
  if (error !== undefined || level === undefined) return error ?? [];
  const value = level.get().toUpperCase();
  return [describeConfigsResponseConfig({ name: root, value, configSource: dynamicLoggerSource })];
}

function changeError(
  { logger }: Dependencies,
  { name, configOperation, value }: IncrementalAlterConfigsRequestConfig,
): LoggerError | undefined {
  const operation = operations[configOperation];
  if (operation !== 'set' && operation !== 'delete')
    return invalid('The BROKER_LOGGER resource allows only the operations SET and DELETE');
  if (operation === 'set' && value === null) return invalid(`Null value not supported for : ${name}`);
  if (name !== root || logger.level === undefined)
    return { code: 'INVALID_CONFIG', message: `Logger ${name} does not exist! Caudal has only ${root}.` };
  if (operation === 'delete') return invalid(`The level of the ${root} logger cannot be removed`);
  if (levelByName.has(value ?? '')) return undefined;
  const valid = [...levelByName.keys()].join(', ');
  return { code: 'INVALID_CONFIG', message: `${value} is not a log level. Valid log levels are ${valid}` };
}

function alterLoggers(
  dependencies: Dependencies,
  { resourceName, configs }: IncrementalAlterConfigsRequestResource,
  validateOnly: boolean,
): LoggerError | undefined {
  if (new Set(configs.map(({ name }) => name)).size < configs.length)
    return invalid('Error due to duplicate config keys');
  const error =
    nodeError(dependencies.brokerId, resourceName) ??
    configs.map((config) => changeError(dependencies, config)).find((one) => one !== undefined);
  const level = levelByName.get(configs[0]?.value ?? '');
  if (error === undefined && level !== undefined && !validateOnly) dependencies.logger.level?.set(level);
  return error;
}

/** Executes the changes of loggers here, and passes the other resources on. Returns routes of other APIs unchanged. */
export function withLoggerChanges(command: AnyRoute, dependencies: Dependencies): AnyRoute {
  if (command.api !== incrementalAlterConfigsApi) return command;
  return {
    ...command,
    async handle(request: IncrementalAlterConfigsRequest, context): Promise<object | undefined> {
      const { loggers, others } = Object.groupBy(request.resources, ({ resourceType }) =>
        resourceType === configResourceType.brokerLogger ? 'loggers' : 'others',
      );
      if (loggers === undefined) return command.handle(request, context);
      const byName = Map.groupBy(loggers, ({ resourceName }) => resourceName);
      const own = loggers.map((resource) => {
        const { resourceType, resourceName } = resource;
        const error =
          byName.get(resourceName)?.length === 1
            ? alterLoggers(dependencies, resource, request.validateOnly)
            : invalid('Each resource must appear at most once.');
        const errorMessage = error?.message ?? null;
        return { errorCode: errorCode[error?.code ?? 'NONE'], errorMessage, resourceType, resourceName };
      });
      if (others === undefined) return { throttleTimeMs: 0, responses: own };
      const response = (await command.handle(
        { ...request, resources: others },
        context,
      )) as AlterationResponse;
      return { ...response, responses: [...response.responses, ...own] };
    },
  };
}
