// Files in the forms of public guides (the folder `guides`) work unchanged: compose files, server.properties, JAAS files, client.properties,
// and keystores that keytool has made. The test only moves their ports, hosts and folders to this machine. Each client.properties is used by
// the `caudal` command and by the official tool.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, suite, test } from 'node:test';
import { parse } from 'yaml';
import { caudalFor } from '../../support/package/caudal-command.ts';
import { brokerEnvironment, caudalCommand } from '../../support/caudal.ts';
import { Authority, keytool, openssl, storePassword } from '../../support/certificates.ts';
import { CommandProcess } from '../../support/command-process.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';

const folder = await temporaryFolder('guides');
after(() => removeFolder(folder));
const at = (name: string): string => join(folder, name);
const guide = (name: string): string => join(import.meta.dirname, 'guides', name);

/** Follows the steps of Kafka's documentation: a key in the keystore, a request, its signature, and the import of the chain. */
function createSecrets(): void {
  const authority = Authority.create(folder);
  const store = (name: string): string[] => ['-keystore', at(name), '-storepass', storePassword, '-noprompt'];
  const own = [
    ...store('server.keystore.jks'),
    '-storetype',
    'JKS',
    '-alias',
    'localhost',
    '-keypass',
    'key-secret',
  ];
  keytool(
    '-genkeypair',
    ...own,
    '-keyalg',
    'RSA',
    '-keysize',
    '2048',
    '-dname',
    'CN=localhost, OU=Test, O=Example, C=ES',
  );
  keytool('-certreq', ...own, '-file', at('request'));
  const signed = openssl(
    'x509',
    '-req',
    '-in',
    at('request'),
    '-CA',
    authority.certificateFile,
    '-CAkey',
    authority.keyFile,
  );
  writeFileSync(at('signed'), signed + authority.certificate);
  keytool('-importcert', ...own, '-file', at('signed'));
  const root = ['-importcert', '-alias', 'CARoot', '-file', authority.certificateFile];
  keytool(...root, ...store('server.truststore.jks'), '-storetype', 'JKS');
  keytool(...root, ...store('client.truststore.jks'));
  authority.issue('server');
  const client = authority.issue('client');
  const source = ['-srckeystore', client.pkcs12File(), '-srcstorepass', storePassword];
  keytool(
    '-J-Dkeystore.pkcs12.legacy',
    '-importkeystore',
    ...source,
    '-destkeystore',
    at('client.keystore.jks'),
    '-deststorepass',
    storePassword,
  );
  openssl(
    'pkcs8',
    '-topk8',
    '-v1',
    'PBE-SHA1-3DES',
    '-in',
    client.keyFile,
    '-passout',
    'pass:key-secret',
    '-out',
    at('client-encrypted.key'),
  );
  writeFileSync(at('keystore_creds'), `${storePassword}\n`);
  writeFileSync(at('key_creds'), 'key-secret');
  copyFileSync(guide('kafka_server_jaas.conf'), at('kafka_server_jaas.conf'));
}

/** Copies a file of a guide into the folder of the test, and returns the path of the copy. */
function relocated(name: string, ports: ReadonlyMap<string, number>): string {
  const text = readFileSync(guide(name), 'utf8')
    .replaceAll('/etc/kafka/secrets', folder)
    .replaceAll('/var/lib/kafka/data', at(`data-of-${name}`))
    .replaceAll(/(_FILENAME|_CREDENTIALS): '?([\w.]+)'?/g, `$1: ${folder}/$2`)
    .replaceAll(
      /(?<=:\/\/|@)([\w.]*):(\d?9093)/g,
      (_, host: string, port: string) =>
        `${/^(0|$)/.test(host) ? '127.0.0.1' : 'localhost'}:${ports.get(port)}`,
    )
    .replaceAll(/<([\w.-]+)>/g, (_, file: string) =>
      readFileSync(at(file), 'utf8').trim().replaceAll('\n', ' \\\n  '),
    );
  writeFileSync(at(name), text);
  return at(name);
}

function environmentOf(composeFile: string): Record<string, string> {
  const { services } = parse(readFileSync(composeFile, 'utf8'), { schema: 'failsafe' }) as {
    services: { broker: { environment: string[] | Record<string, string> } };
  };
  const { environment } = services.broker;
  if (!Array.isArray(environment)) return environment;
  return Object.fromEntries(
    environment.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  );
}

function startBroker(file: string): CommandProcess {
  const isCompose = file.endsWith('.yaml');
  const args = [
    'broker',
    '--admin',
    '127.0.0.1:0',
    '--add-scram',
    'SCRAM-SHA-512=[name=admin,password=admin-secret]',
  ];
  const env = { ...brokerEnvironment(), ...(isCompose && environmentOf(file)) };
  const child = spawn(caudalCommand, isCompose ? args : [...args, '--config', file], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env,
  });
  return new CommandProcess(child, 'broker', patienceMs);
}

const clientsByBroker: Readonly<Record<string, readonly string[]>> = {
  'compose-ssl.yaml': ['client-keystores.properties', 'client-pem-files.properties'],
  'compose-sasl-ssl.yaml': ['client-plain.properties'],
  'compose-listener-jaas.yaml': ['client-plain-without-tls.properties'],
  'server-scram.properties': ['client-scram.properties'],
  'server-pem.properties': ['client-pem-inline.properties'],
};

suite('files of guides', { skip: await skipWithout('java') }, () => {
  let tools: OfficialTools;
  before(async () => {
    createSecrets();
    tools = await OfficialTools.start();
  });
  after(() => tools.close());

  for (const [brokerFile, clientFiles] of Object.entries(clientsByBroker))
    test(`a broker with ${brokerFile} serves ${clientFiles.join(' and ')}, and no client without settings`, async (context) => {
      const ports = new Map<string, number>();
      for (const port of ['9093', '19093', '29093']) ports.set(port, await reservePort());
      const broker = startBroker(relocated(brokerFile, ports));
      context.after(() => {
        broker.child.kill('SIGKILL');
        return broker.ended;
      });
      await broker.untilReady();
      const bootstrap = `localhost:${ports.get('9093')}`;
      const caudal = caudalFor(bootstrap);
      for (const name of clientFiles) {
        const config = ['--command-config', relocated(name, ports)];
        const created = await tools.run('topics', [
          '--bootstrap-server',
          bootstrap,
          ...config,
          '--create',
          '--topic',
          name,
        ]);
        assert.equal(created.exit, 0, created.stdout + created.stderr);
        const listed = await caudal(['topic', 'list', '-o', 'name', ...config]);
        assert.equal(listed.code, 0, listed.stderr);
        assert.ok(listed.stdout.includes(name));
        // Guides often copy this setting of brokers into the file of a client.
        const warning = /^caudal: [^\n]+ has no effect: ssl\.client\.auth [^\n]+\n$/;
        assert.match(listed.stderr, name === 'client-keystores.properties' ? warning : /^$/);
      }
      const refused = await caudal(['topic', 'list', '--timeout', '5s']);
      assert.match(refused.stderr, /if the listener uses TLS or SASL/);
      assert.doesNotMatch(broker.err.join('\n'), /(store|key|admin|alice)-secret|PRIVATE KEY/);
    });
});
