/** The share consumer of Java on a single broker. */
import { describe } from 'node:test';
import { skipWithout } from '../../support/toolchain.ts';
import { testJavaClient } from './java-client.contract.ts';
import { oneBroker, fixtureOf } from './fixture.ts';

describe('the Java client on one broker', { skip: await skipWithout('java'), concurrency: true }, () => {
  testJavaClient(fixtureOf(oneBroker));
});
