// A mirror can take its TLS and its login from a file of the brokers, so that no secret is in the metadata log.
//
// A person who may create mirrors must not be able to read files, or to have them sent anywhere:
// - The mirror names only a file in the folder `caudal.mirror.source.dir`, which no request can change.
// - The file names the addresses that get its login, and has all settings of the connection. The mirror can add none.
// - Until those addresses match, no message says anything about the content of the file.

import { PropertiesError } from '../../../../common/base/text/java-properties.ts';
import { clientProperties } from '../../../../common/peer/librdkafka-settings.ts';
import { addressOf } from '../../../../common/port/network.ts';
import {
  isSourceSecuritySetting,
  sourceFileSetting,
} from '../../../../common/protocol/mirror/source-connection.ts';
import type { ConfigValues } from '../../../core/metadata/configs.ts';
import { sourceFilesFeature } from '../../../core/metadata/features.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { controllersIn } from '../../../core/metadata/keyed-records.ts';
import { sourceEndpoint } from './mirror-settings.ts';
import { listItems } from './name-selection.ts';
import { invalid, type Parsed, valid } from './parsed.ts';

/** Checks the settings of the mirror, without reading the file. */
export function sourceFileProblem(values: ConfigValues): string | undefined {
  const file = values.get(sourceFileSetting);
  if (file === undefined) return undefined;
  if (!/^\w[\w.-]{0,254}$/.test(file))
    return `${sourceFileSetting} must be the name of a file in caudal.mirror.source.dir of the brokers, and not a path.`;
  const others = [...values.keys()].filter(isSourceSecuritySetting);
  return others.length === 0
    ? undefined
    : `The file of ${sourceFileSetting} has all settings of TLS and SASL. Remove these from the mirror: ${others.join(', ')}.`;
}

/** Any node may have to connect to the source cluster. An older one would do that without TLS and login. */
export function fileSupportProblem({ brokers, keyed }: MetadataImage): string | undefined {
  const nodes = [
    ...brokers.values(),
    ...controllersIn(keyed).map(({ controllerId: id, features }) => ({ id, features })),
  ];
  const node = nodes.find(({ features }) => !features.some(({ name }) => name === sourceFilesFeature.name));
  return (
    node &&
    `${sourceFileSetting} needs caudal.mirror.source.dir on all nodes. Node ${node.id} lacks it, or runs a release before 0.3.0.`
  );
}

const addressesIn = (values: ConfigValues): string[] =>
  listItems(values.get('bootstrap.servers') ?? '').map((text) => {
    const endpoint = sourceEndpoint(text);
    return endpoint === undefined ? text : addressOf(endpoint).toLowerCase();
  });

/** Returns the settings of the connection, or the reason why this mirror cannot use the file. */
export function settingsOfSourceFile(mirror: ConfigValues, text: string): Parsed<ConfigValues> {
  let values: ConfigValues;
  try {
    values = new Map(clientProperties(text).map(({ name, value }) => [name, value]));
  } catch (error) {
    if (!(error instanceof PropertiesError)) throw error;
    return invalid('It is not a valid file of Java properties.');
  }
  const allowed = addressesIn(values);
  if (!addressesIn(mirror).every((address) => allowed.includes(address)))
    return invalid('Its bootstrap.servers must list each address of the mirror.');
  return valid(new Map([...values].filter(([name]) => isSourceSecuritySetting(name))));
}
