// Checks a dynamic change of `ssl.*` before the controller gets it. Only the broker itself can read its files, and Kafka's clients send the
// request to that broker. An invalid value would not harm the running broker, but would prevent its next start.

import { usesTls } from '../../../../common/base/security-protocol.ts';
import { configResourceType } from '../../../core/metadata/configs.ts';
import { type BrokerConfigLayers, effectiveBrokerConfig } from '../../../core/config/effective-config.ts';
import { listenerSecurity } from '../../../core/config/listener-settings.ts';
import { tlsOver } from '../../../../common/peer/secure-network.ts';
import { type Network, TlsError } from '../../../../common/port/network.ts';
import { apiKey } from '../../../../common/protocol/api-keys.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { AnyRoute } from '../../route.ts';
import { type AlterationRequest, type AlterationResponse, operations } from './config-alteration.ts';

export interface TlsChangeOptions {
  readonly network: Network;
  readonly brokerId: number;
  readonly layers: () => BrokerConfigLayers;
}

interface Config {
  readonly name: string;
  readonly value: string | null;
  /** Only IncrementalAlterConfigs has it. */
  readonly configOperation?: number;
}

function changed(
  before: ReadonlyMap<string, string>,
  configs: readonly Config[],
): ReadonlyMap<string, string> {
  const values = new Map(before);
  for (const { name, value, configOperation = 0 } of configs) {
    const operation = operations[configOperation];
    if (operation === 'delete') values.delete(name);
    // For a list, this checks the new items.
    else if (operation !== 'subtract') values.set(name, value ?? '');
  }
  return values;
}

async function tlsProblem(network: Network, layers: BrokerConfigLayers): Promise<string | undefined> {
  for (const address of effectiveBrokerConfig(layers).listeners) {
    const listener = address.slice(0, address.indexOf(':')).toUpperCase();
    const { protocol, settings } = listenerSecurity(() => layers, listener);
    try {
      if (usesTls(protocol)) await tlsOver(network, { side: 'server', listener, settings });
    } catch (error) {
      if (!(error instanceof TlsError)) throw error;
      return error.message;
    }
  }
  return undefined;
}

/** Returns routes of other APIs than AlterConfigs and IncrementalAlterConfigs unchanged. */
export function withTlsChangeCheck(
  command: AnyRoute,
  { network, brokerId, layers }: TlsChangeOptions,
): AnyRoute {
  const replaces = command.api.key === apiKey.AlterConfigs;
  if (!replaces && command.api.key !== apiKey.IncrementalAlterConfigs) return command;
  return {
    ...command,
    handle(request: AlterationRequest<Config>, context) {
      const own = request.resources.find(
        ({ resourceType, resourceName }) =>
          resourceType === configResourceType.broker && resourceName === String(brokerId),
      );
      const now = layers();
      const names = [...(own?.configs.map(({ name }) => name) ?? []), ...(replaces ? now.broker.keys() : [])];
      if (own === undefined || !names.some((name) => name.includes('ssl.')))
        return command.handle(request, context);
      const broker = changed(replaces ? new Map() : now.broker, own.configs);
      return tlsProblem(network, { ...now, broker }).then(async (errorMessage) => {
        if (errorMessage === undefined) return command.handle(request, context);
        const others = { ...request, resources: request.resources.filter((resource) => resource !== own) };
        const response = (await command.handle(others, context)) as AlterationResponse;
        const { resourceType, resourceName } = own;
        response.responses.push({
          errorCode: errorCode.INVALID_REQUEST,
          errorMessage,
          resourceType,
          resourceName,
        });
        return response;
      });
    },
  };
}
