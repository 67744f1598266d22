/** The official tools, franz-go and confluent-kafka as members of share groups on a single broker. CI runs them on three. */
import { describe } from 'node:test';
import { skipWithout } from '../../support/toolchain.ts';
import { testOtherClients } from './other-clients.contract.ts';
import { oneBroker, fixtureOf } from './fixture.ts';

describe('other clients on one broker', { skip: await skipWithout('java'), concurrency: true }, () => {
  testOtherClients(fixtureOf(oneBroker));
});
