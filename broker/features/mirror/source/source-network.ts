// The network of a mirror, with the TLS and the login of its settings or of its file (`broker/features/mirror/rules/source-file.ts`). Each new connection
// reads that file again, so a renewed password or certificate needs no change of the mirror.

import { SettingsError } from '../../../../client/errors.ts';
import { securePorts } from '../../../../client/secure-ports.ts';
import { decodeText } from '../../../../common/base/text/text-decoding.ts';
import { usesIam } from '../../../../common/peer/sasl/msk-iam.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import type { Network } from '../../../../common/port/network.ts';
import { sourceFileSetting } from '../../../../common/protocol/mirror/source-connection.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { ConfigValues } from '../../../core/metadata/configs.ts';
import { iamHostProblem } from '../rules/iam-hosts.ts';
import { settingsLimitsOf, sourceSecurityProblem } from '../rules/mirror-settings-check.ts';
import { invalid, type Parsed } from '../rules/parsed.ts';
import { settingsOfSourceFile } from '../rules/source-file.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { SourceRefusal } from './source-problem.ts';

export interface ConnectingNode {
  readonly ports: BrokerPorts;
  readonly brokerId: number;
  readonly config: () => BrokerConfig;
}

const fileBytesMax = 1 << 20;

/** Returns the settings, or the reason why the file cannot be used. */
function readSourceFile({ disk }: BrokerPorts, path: string, mirror: ConfigValues): Parsed<ConfigValues> {
  try {
    const file = disk.open(path, 'read');
    try {
      if (file.size() > fileBytesMax) return invalid(`It is larger than ${fileBytesMax} bytes.`);
      const bytes = new Uint8Array(file.size());
      return settingsOfSourceFile(mirror, decodeText(bytes.subarray(0, file.readSync(bytes, 0))));
    } finally {
      file.close();
    }
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return invalid(error.code === 'not-found' ? 'It does not exist.' : `It cannot be read (${error.code}).`);
  }
}

/** Returns the settings of TLS and SASL that this broker may use. Throws SettingsError and SourceRefusal. */
export function connectionSettings(node: ConnectingNode, mirror: ConfigValues): ConfigValues {
  const config = node.config();
  const limits = settingsLimitsOf(config);
  const problem = sourceSecurityProblem(mirror, limits);
  if (problem !== undefined) throw new SettingsError(problem);
  const name = mirror.get(sourceFileSetting);
  if (name === undefined) return mirror;
  const refusal = (reason: string): SourceRefusal =>
    new SourceRefusal('login-failed', `Node ${node.brokerId} cannot use the file ${name}. ${reason}`);
  const folder = config.caudalMirrorSourceDir;
  if (folder === '') throw refusal('The node has no caudal.mirror.source.dir.');
  const settings = readSourceFile(node.ports, `${folder}/${name}`, mirror);
  if (settings.kind === 'invalid') throw refusal(settings.problem);
  // On Kubernetes, the author of a Mirror chooses the content of the file. So the file may do no more than the settings.
  const ofFile = sourceSecurityProblem(settings.value, limits);
  if (ofFile !== undefined) throw refusal(ofFile);
  return settings.value;
}

/** This function and `connect` of its result reject with SettingsError and SourceRefusal. */
export async function sourceNetwork(node: ConnectingNode, mirror: ConfigValues): Promise<Network> {
  let last: { readonly text: string; readonly network: Promise<Network> } | undefined;
  const networkOf = (settings: ConfigValues): Promise<Network> => {
    const text = JSON.stringify([...settings]);
    if (last?.text !== text) {
      // The problem of the mirror reports a failed handshake. The logger would repeat it at each attempt.
      const secured = securePorts({ ...node.ports, logger: undefined }, settings);
      last = { text, network: secured.then(({ network }) => network) };
    }
    return last.network;
  };
  const first = await networkOf(connectionSettings(node, mirror));
  if (!mirror.has(sourceFileSetting) && !usesIam(mirror)) return first;
  return {
    listen: (...args) => first.listen(...args),
    connect: async (target, open) => {
      const settings = connectionSettings(node, mirror);
      // The source cluster names further hosts in its metadata.
      const problem = usesIam(settings)
        ? iamHostProblem(target.host, node.config().caudalMirrorAwsAllowedHosts)
        : undefined;
      if (problem !== undefined) throw new SourceRefusal('login-failed', problem);
      return (await networkOf(settings)).connect(target, open);
    },
  };
}
