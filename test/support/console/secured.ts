/** A broker with SASL and access rules, for consoles that need a sign-in. Each password is the name with `-secret`. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { type CaudalPeer, startCaudal } from '../caudal.ts';
import { removeFolder, temporaryFolder } from '../process.ts';
import { IdentityProvider, scramArguments } from '../sasl.ts';

export interface SecuredBroker {
  readonly broker: CaudalPeer;
  readonly provider: IdentityProvider;
  /** Arguments of the console. Its file has the password of `admin`, which the console must not use. */
  readonly args: readonly string[];
  remove(): Promise<void>;
}

/** `admin` is a super user, and `ann` has no rights. `pat` signs in with PLAIN. */
export async function startSecuredBroker(
  settings: Readonly<Record<string, string>> = {},
): Promise<SecuredBroker> {
  const folder = await temporaryFolder('console');
  const provider = await IdentityProvider.create();
  const broker = await startCaudal({
    args: ['admin', 'ann'].flatMap((name) => scramArguments(name, `${name}-secret`)),
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512,PLAIN,OAUTHBEARER',
      'listener.name.plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_pat="pat-secret";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin',
      ...(await provider.brokerSettings(folder)),
      ...settings,
    },
  });
  const file = join(folder, 'client.properties');
  const login =
    'org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="admin-secret";';
  await writeFile(
    file,
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${login}\n`,
  );
  const remove = async (): Promise<void> => {
    await broker.remove();
    await removeFolder(folder);
  };
  return { broker, provider, args: ['--command-config', file], remove };
}
