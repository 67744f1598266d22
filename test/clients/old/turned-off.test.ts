/** With `caudal.old.protocol.enable=false`, old clients get an error, and write nothing. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { oldClient } from './drivers.ts';
import { OldFixture, skipOnKafka } from './fixture.ts';

let fixture: OldFixture;
const topic = 'orders';

before(async () => {
  if (skipOnKafka) return;
  fixture = await OldFixture.start({ 'caudal.old.protocol.enable': 'false' });
  await fixture.createTopic(topic);
  await fixture.writeWithKcat(topic, ['key:current']);
});
after(() => fixture?.remove());

describe('a broker without the old versions', { skip: skipOnKafka }, () => {
  const failures = [
    ['sarama-0.10.2.0', 'produce', /failed: .*version of API is not supported/],
    ['sarama-0.8.2.0', 'consume', /failed: .*EOF/],
    // Kafka 0.8 does not know the code of UNSUPPORTED_VERSION.
    ['java-0.8.2.2', 'produce', /failed: .*UnknownServerException/],
    ['java-0.10.2.2', 'produce', /failed: .*UnsupportedVersionException/],
    ['java-0.8.2.2', 'consume', /failed: .*EOFException/],
    ['kafka-node', 'produce', /failed: /],
  ] as const;
  for (const [name, command, error] of failures) {
    test(`${command} of ${name} ends with an error, and the topic is unchanged`, async () => {
      const driver = await fixture.startDriver(oldClient(name), command, { topic, count: 1 });
      assert.equal(await driver.exitCode(), 1);
      assert.match(driver.stderr, error);
      assert.deepEqual(driver.lines, []);
      assert.deepEqual(
        (await fixture.readWithKcat(topic)).map(({ value }) => value),
        ['current'],
      );
    });
  }
});
