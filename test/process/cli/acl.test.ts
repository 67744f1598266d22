// `caudal acl` on a real broker: allow, deny, list and delete.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withAuthorizer } from '../../support/access-rules.ts';
import { brokerOfFile, eventually } from '../../support/brokers/peer-fixture.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';

const broker = brokerOfFile({ ...withAuthorizer, 'allow.everyone.if.no.acl.found': 'true' });

test('adds, lists and deletes rules', async () => {
  const caudal = caudalFor(broker().peer.bootstrap);
  const acl = (words: string): string[] => ['acl', ...words.split(' ')];
  const run = (words: string): Promise<string> => succeeds(caudal, acl(words));
  // A broker of Apache Kafka gets rules a moment after its response.
  const untilListed = (words: string, expected: readonly string[]): Promise<string> =>
    eventually(
      () => run(`${words} -o name`),
      (text) => text.trimEnd().split('\n').sort().join() === expected.join(),
    );
  const group = 'allow User:cy from * to Read Group literal mail';
  const topic = 'allow User:cy from * to Read Topic prefixed mail-';
  const denial = 'deny User:cy from 10.8.0.0/16 to All Topic literal *';
  await run('allow cy --consumer --topic mail-* --group mail');
  const added = await run('deny User:cy --operation all --topic * --host 10.8.0.0/16');
  assert.match(added, /^Added:\nPRINCIPAL .*\nUser:cy +deny +All +Topic +\* +10\.8\.0\.0\/16\n$/);
  await untilListed('list --topic mail-in', [topic, denial]);
  assert.match(await run('delete cy --dry-run'), /^Would delete:\n(.*\n){4}$/);
  assert.equal(await run('delete cy --topic mail-* -o name'), `${topic}\n`);
  await untilListed('list cy', [group, denial]);
  await failsWith(
    caudal,
    { code: 2, message: /--host must be an IP address/ },
    acl('deny cy --cluster --host example.org'),
  );
  await run('allow admin --cluster --operation All');
  const { stderr } = await eventually(
    () => caudal(acl('list')),
    ({ code }) => code === 1,
  );
  assert.match(stderr, /CLUSTER_AUTHORIZATION_FAILED.*missing right/);
});
