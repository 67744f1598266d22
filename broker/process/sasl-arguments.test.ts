// Values of `--add-scram`, and JAAS files.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { firstCredential, settingsOfJaasFile } from './sasl-arguments.ts';

test('a password and its salted form give the keys of the example in RFC 7677', async () => {
  const start = 'SCRAM-SHA-256=[name=user,salt="W22ZaJ0SNY7soEsUEjb6gQ=="';
  for (const secret of ['password=pencil', 'saltedpassword="xKSVEDI6tPlSysH6mUQZOeeOp01r6B3fcJbodRPcYV0="']) {
    const { name, iterations, storedKey, serverKey } = await firstCredential(`${start},${secret}]`);
    assert.deepEqual(
      [name, iterations, ...[storedKey, serverKey].map((key) => Buffer.from(key).toString('base64'))],
      [
        'user',
        4096,
        'WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=',
        'wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=',
      ],
    );
  }
});

test('an invalid value of --add-scram is refused without the password in the message', async () => {
  const values = [
    'SCRAM-SHA-1=[name=a,password=hunter2]',
    'SCRAM-SHA-256=[password=hunter2]',
    'SCRAM-SHA-256=[name=a]',
    'SCRAM-SHA-256=[name=a,password=]',
    'SCRAM-SHA-256=[name=a,password=x,hunter2]',
    'SCRAM-SHA-256=[name=a,password=hunter2,iterations=4095]',
    'SCRAM-SHA-256=[name=a,saltedpassword=hunter2]',
  ];
  for (const value of values)
    await assert.rejects(
      firstCredential(value),
      { name: 'SaslSettingsError', message: /^--add-scram: (?!.*hunter2)/ },
      value,
    );
});

test('the section of a listener in a JAAS file replaces KafkaServer', async (context) => {
  const folder = await temporaryFolder('jaas');
  context.after(() => removeFolder(folder));
  const entry = (user: string): string =>
    `org.apache.kafka.common.security.plain.PlainLoginModule required user_${user}="x";`;
  await writeFile(
    join(folder, 'jaas'),
    `KafkaServer { ${entry('a')} };\ninternal.KafkaServer { ${entry('b')} };`,
  );
  assert.deepEqual(
    Object.fromEntries(await settingsOfJaasFile(join(folder, 'jaas'), ['CLIENTS', 'INTERNAL'])),
    {
      'listener.name.clients.plain.sasl.jaas.config': entry('a'),
      'listener.name.internal.plain.sasl.jaas.config': entry('b'),
    },
  );
});
