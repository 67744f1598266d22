/** `caudal produce` and `caudal consume` with a schema registry: options, profiles, output, and records that cannot be decoded. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { type Peer, startPeer } from '../../support/peer.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { TestRegistry, withSchemaId } from '../../support/schema-registry.ts';
import { type Caudal, caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';

let peer: Peer;
let server: TestRegistry;
let caudal: Caudal;
let env: Record<string, string>;
before(async () => {
  peer = await startPeer();
  server = await TestRegistry.start();
  caudal = caudalFor(peer.bootstrap);
  server.register('long', { schema: '"long"' });
  server.register('string', { schema: '"string"' });
  server.authorization = `Basic ${btoa('ann:secret')}`;
  env = { CAUDAL_SCHEMA_REGISTRY_URL: server.url, CAUDAL_SCHEMA_REGISTRY_USER_INFO: 'ann:secret' };
});
after(() => Promise.all([peer.remove(), server.stop()]));

const all = (topic: string): string[] => ['consume', topic, '--from', 'start', '--exit'];

test('keys and values are encoded and decoded, a tombstone stays null, and JSON output keeps the bytes', async () => {
  const schemas = ['--key-schema-id', '2', '--value-subject', 'long'];
  await succeeds(caudal, ['produce', 'both', '-K', '|', '-Z', ...schemas], {
    env,
    input: '"a"|9007199254740993\n"b"|\n',
  });
  assert.equal(
    await succeeds(caudal, [...all('both'), '-f', '%k %s %S\\n'], { env }),
    '"a" 9007199254740993 13\n"b"  -1\n',
  );
  const json = await succeeds(caudal, [...all('both'), '-n', '1', '-o', 'json'], { env });
  assert.match(
    json,
    /,"valueSchema":\{"id":1,"type":"AVRO","name":"long"\},"valueDecoded":9007199254740993\}\n$/,
  );
  const plain = await succeeds(caudal, [...all('both'), '-n', '1', '-o', 'json', '--no-schema-registry'], {
    env,
  });
  assert.ok(!plain.includes('Decoded') && json.startsWith(plain.slice(0, -2)), plain);
});

test('a record that cannot be decoded is printed as bytes, each reason once, and the read goes on', async () => {
  const values = [withSchemaId(99, 'x'), withSchemaId(99, 'y'), Buffer.from('text'), withSchemaId(1, [2])];
  const input = Buffer.concat(values.flatMap((value) => [value, Buffer.from('\n')]));
  await succeeds(caudal, ['produce', 'mixed', '--raw'], { input });
  const { code, stdout, stderr } = await caudal(all('mixed'), { env });
  assert.deepEqual([code, stdout], [0, '\0\0\0\0cx\n\0\0\0\0cy\ntext\n1\n']);
  assert.equal(
    stderr,
    'caudal: mixed-0, offset 0: the value is printed as bytes: the schema registry has no schema 99\n',
  );
  const denied = await caudal([...all('mixed'), '-o', 'json', '--schema-registry', server.url]);
  assert.equal(denied.stdout.match(/"valueError":"[^"]*HTTP 401/g)?.length, 3);
});

test('produce stops at an invalid line, and delivers the lines before it', async () => {
  await succeeds(caudal, ['topic', 'create', 'stop']);
  const { code, stderr } = await caudal(['produce', 'stop', '--value-subject', 'long'], {
    env,
    input: '1\n2\n2.5\n4\n',
  });
  assert.deepEqual(
    [code, stderr],
    [1, 'caudal: stopped at the value of line 3: cannot encode with schema 1: it must be an integer\n'],
  );
  assert.equal(await succeeds(caudal, all('stop'), { env }), '1\n2\n');
  await failsWith(caudal, { code: 2, message: /needs --schema-registry/ }, [
    'produce',
    'stop',
    '--key-subject',
    'long',
  ]);
});

test('produce skips blank lines, counts them in its errors, and keeps them as tombstones on request', async () => {
  const produce = ['produce', 'blank', '--value-subject', 'long'];
  await succeeds(caudal, produce, { env, input: '1\r\n\r\n \t\n2\n\n' });
  await succeeds(caudal, [...produce, '-K', '|', '-Z', '--key-subject', 'string'], {
    env,
    input: '\n"a"|\n\n',
  });
  await succeeds(caudal, [...produce, '--key', 'b', '-Z'], { env, input: '\n' });
  assert.equal(await succeeds(caudal, [...all('blank'), '-f', '%k=%s\\n'], { env }), '=1\n=2\n"a"=\nb=\n');
  assert.match((await caudal(produce, { env, input: '\n\nx\n' })).stderr, /value of line 3/);
});

test('produce and consume use the context that has the subject of the topic', async () => {
  assert.equal(server.register(':.eu:european-value', { schema: '"boolean"' }), 1);
  await succeeds(caudal, ['produce', 'european', '--value-subject', ':.eu:european-value'], {
    env,
    input: 'true\n',
  });
  await succeeds(caudal, ['produce', 'european', '--value-schema-id', '1'], { env, input: 'false\n' });
  assert.equal(await succeeds(caudal, all('european'), { env }), 'true\nfalse\n');
});

test('produce --no-validate writes JSON that violates its JSON Schema', async () => {
  server.register('count', { schemaType: 'JSON', schema: '{"type":"integer"}' });
  const produce = ['produce', 'unchecked', '--value-subject', 'count'];
  assert.equal((await caudal(produce, { env, input: '"a"\n' })).code, 1);
  await succeeds(caudal, [...produce, '--no-validate'], { env, input: '"a"\n' });
  assert.equal(await succeeds(caudal, all('unchecked'), { env }), '"a"\n');
});

test('a profile keeps the address and the credentials of the registry', async (t) => {
  const folder = await temporaryFolder('schemas');
  t.after(() => removeFolder(folder));
  const file = join(folder, 'client.properties');
  await writeFile(
    file,
    `bootstrap.servers=${peer.bootstrap}\nbasic.auth.credentials.source=USER_INFO\nbasic.auth.user.info=ann:secret\n`,
  );
  const options = { env: { XDG_CONFIG_HOME: folder }, input: '7\n' };
  await succeeds(
    caudal,
    ['profile', 'create', 'p', '--command-config', file, '--schema-registry', server.url],
    options,
  );
  await succeeds(caudal, ['produce', 'kept', '--profile', 'p', '--value-subject', 'long'], options);
  assert.equal(await succeeds(caudal, [...all('kept'), '--profile', 'p', '--decode'], options), '7\n');
});

test('a registry in a client.properties changes nothing until a command asks for it', async (t) => {
  const folder = await temporaryFolder('schemas');
  t.after(() => removeFolder(folder));
  const file = join(folder, 'client.properties');
  await writeFile(file, 'schema.registry.url=no address\n');
  await succeeds(caudal, ['produce', 'unasked', '--command-config', file], { input: 'text\n' });
  assert.equal(await succeeds(caudal, [...all('unasked'), '--command-config', file]), 'text\n');
  await failsWith(caudal, { code: 2, message: /needs a schema registry/ }, [...all('unasked'), '--decode']);
});
