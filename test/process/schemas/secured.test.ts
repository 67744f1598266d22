/** The commands with a registry that has TLS and passwords: each login goes only to its own registry. */
import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';

import type { ComparisonReport } from '../../../client/compare/report.ts';
import { startCaudal } from '../../support/caudal.ts';
import { Authority, pemSettings } from '../../support/certificates.ts';
import { passwordLogin, scramArguments } from '../../support/sasl.ts';
import { folderWith, writeFiles } from '../../support/schema-files.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';

const propertiesOf = (settings: Readonly<Record<string, string>>): string =>
  Object.entries(settings)
    .map(([name, text]) => `${name}=${text.replaceAll('\n', '\\n')}\n`)
    .join('');

test('schema, copy and compare use the Kafka login, or the login that is stored with an address', async (t) => {
  const folder = await folderWith(t, { 'orders-value.avsc': '"int"' });
  const authority = Authority.create(folder);
  const secured = await startCaudal({
    registry: true,
    args: scramArguments('ann', 'ann-secret'),
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      ...pemSettings(authority, authority.issue('broker')),
    },
  });
  t.after(() => secured.remove());
  const open = await startCaudal({ registry: true });
  t.after(() => open.remove());
  const url = secured.registryUrl.replace('http', 'https');
  const login = { 'basic.auth.user.info': 'ann:ann-secret' };
  writeFiles(folder, {
    'ca.pem': authority.certificate,
    kafka: propertiesOf({
      'security.protocol': 'SASL_SSL',
      ...pemSettings(authority),
      ...passwordLogin('SCRAM-SHA-512', 'ann', 'ann-secret'),
    }),
    source: propertiesOf({ 'schema.registry.url': url, ...login }),
    elsewhere: propertiesOf({ 'schema.registry.url': open.registryUrl, ...login }),
  });
  const file = (name: string): string => join(folder, name);
  const register = ['schema', 'register', file('orders-value.avsc'), '--command-config', file('kafka')];
  await succeeds(caudalFor(secured.bootstrap), register);

  const caudal = caudalFor(open.bootstrap);
  const copy = ['schema', 'copy', url, '--source-ca', file('ca.pem'), '--source-config'];
  await failsWith(caudal, { code: 1, message: /the source: .*HTTP 401/ }, [...copy, file('elsewhere')]);
  assert.match(await succeeds(caudal, [...copy, file('source')]), /Versions copied: 1\./);

  const schemasOf = async (...more: readonly string[]): Promise<unknown> => {
    const sides = [secured.bootstrap, open.bootstrap, '--old-config', file('kafka')];
    const { stdout } = await caudal(['compare', ...sides, '--output', 'json', ...more]);
    const { result, compared } = (JSON.parse(stdout) as ComparisonReport).areas.at(-1)!;
    return [result, compared];
  };
  assert.deepEqual(await schemasOf(), ['equal', 1]);
  // A named registry gets neither the Kafka login nor its authorities.
  assert.deepEqual(await schemasOf('--old-registry', url), ['incomplete', 0]);
  const own = { ...login, 'schema.registry.ssl.truststore.location': file('ca.pem') };
  await appendFile(file('kafka'), propertiesOf(own));
  assert.deepEqual(await schemasOf('--old-registry', url), ['equal', 1]);
});
