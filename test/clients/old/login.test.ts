/** Old clients log in with SASL PLAIN. Those of Kafka 0.10 send the password after SaslHandshake v0, without the frame of a request. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { reservePort } from '../../support/reserved-port.ts';
import { oldClient, oldClients } from './drivers.ts';
import { OldFixture, skip } from './fixture.ts';

let fixture: OldFixture;
/** The listener with SASL. The tests create their topics through the other one. */
let bootstrap: string;

before(async () => {
  if (skip) return;
  bootstrap = `127.0.0.1:${await reservePort()}`;
  fixture = await OldFixture.start(
    {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PLAINTEXT2:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.plaintext2.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_ada="secret";',
    },
    bootstrap,
  );
});
after(() => fixture?.remove());

describe('SASL PLAIN', { skip }, () => {
  for (const client of oldClients.filter(({ hasPlainLogin }) => hasPlainLogin)) {
    test(`${client.name} writes and reads after a login`, async () => {
      const topic = await fixture.createTopic(client.name);
      const options = { bootstrap, user: 'ada', password: 'secret', topic, count: 2 };
      await fixture.runDriver(client, 'produce', options);
      const values = (await fixture.consume(client, options)).map(({ value }) => value);
      assert.deepEqual(values, ['value-0', 'value-1']);
    });
  }

  test('sarama for Kafka 0.10.0 fails with a wrong password, and writes nothing', async () => {
    const topic = await fixture.createTopic('wrong-password');
    const options = { bootstrap, user: 'ada', password: 'wrong', topic, count: 1 };
    const driver = await fixture.startDriver(oldClient('sarama-0.10.0.0'), 'produce', options);
    assert.equal(await driver.exitCode(), 1);
    assert.match(driver.stderr, /Failed to read response while authenticating with SASL/);
    assert.deepEqual(await fixture.readWithKcat(topic), []);
  });
});
