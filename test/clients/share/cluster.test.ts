/**
 * All clients of share groups, and then Java workers under faults, on one cluster of three brokers. CI runs the cases of the Java client
 * only on one broker, in java-client.test.ts.
 */
import { describe } from 'node:test';
import { isLongForm } from '../../support/length.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { testJavaClient } from './java-client.contract.ts';
import { testOtherClients } from './other-clients.contract.ts';
import { fixtureOf, threeBrokers } from './fixture.ts';
import { testWorkers } from './workers.contract.ts';

describe('share groups on three brokers', { skip: await skipWithout('java') }, () => {
  const fixture = fixtureOf(threeBrokers);
  if (isLongForm) describe('the Java client', { concurrency: true }, () => testJavaClient(fixture));
  describe('other clients', { concurrency: true }, () => testOtherClients(fixture));
  describe('workers', () => testWorkers(fixture));
});
