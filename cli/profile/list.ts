/** `caudal profile list`. It shows only settings that are never secret. */
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { readProfiles } from './profiles.ts';

export async function listCommand(options: { readonly output: OutputForm }): Promise<void> {
  const { current, byName } = await readProfiles();
  const profiles = [...byName].map(([name, settings]) => ({
    name,
    isCurrent: name === current,
    bootstrapServers: settings.get('bootstrap.servers') ?? '',
    securityProtocol: settings.get('security.protocol') ?? 'PLAINTEXT',
    saslMechanism: settings.get('sasl.mechanism'),
    keystore: settings.get('ssl.keystore.location'),
  }));
  const text = await render(options.output, {
    value: profiles,
    names: () => [...byName.keys()],
    text: () =>
      table(
        ['NAME', 'CURRENT', 'BOOTSTRAP-SERVERS', 'PROTOCOL', 'IDENTITY'],
        profiles.map((one) => [
          one.name,
          one.isCurrent ? 'yes' : 'no',
          one.bootstrapServers,
          one.securityProtocol,
          one.saslMechanism ?? one.keystore ?? '-',
        ]),
      ),
  });
  process.stdout.write(text);
}
