/**
 * Somebody starts a copy of the cluster for staging, with the same bucket and `caudal.remote.restore=auto`. It must wait for a confirmation.
 * If it gets one by mistake, or takes the first cluster for dead, it empties its topics. The first cluster must then say that it has lost
 * the bucket, and must have all its records after the administrator has given the bucket back.
 */
import { RestoreError } from '../../../../broker/features/backups/restore/restore-run.ts';
import { deleteRecords, planRecordDeletion } from '../../../../client/admin/repair/record-deletion.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { Cluster } from '../../../../client/cluster.ts';
import { Violation } from '../../../support/violation.ts';
import { brokerPort, startBroker } from '../../world/sim-broker.ts';
import type { SimMachine } from '../../world/sim-machine.ts';
import { bucketFaults } from '../bucket-faults.ts';
import { lateRequestMs } from '../model/watched-bucket.ts';
import { attempted, type Fixture, insist } from '../fixture.ts';
import type { Action, Desk } from './desk.ts';
import { untilPointExists } from './restores.ts';

const startMsMax = 15_000;
const settings = ['node.id=1', 'caudal.remote.restore=auto', 'log.retention.check.interval.ms=1000'];

interface Start {
  serves: boolean;
  /** The setting that the start asks for. */
  confirmation: string | undefined;
}

async function start({ world, note }: Fixture, machine: SimMachine, more: readonly string[]): Promise<Start> {
  const result: Start = { serves: false, confirmation: undefined };
  let reasonOf = (): string | undefined => undefined;
  let hasEnded = false;
  const starting = startBroker(machine, {
    settings: [...settings, ...more],
    onFatal: (error) => world.fail(error),
    onWait: (reason) => (reasonOf = reason),
  });
  const onFailure = (error: unknown): void => {
    if (!(error instanceof RestoreError)) throw error;
    note(`the second cluster ends: ${error.message}`);
    hasEnded = true;
  };
  world.watch(starting.then(() => (result.serves = true), onFailure));
  const endMs = world.timers.nowMs + startMsMax;
  while (!result.serves && !hasEnded && result.confirmation === undefined && world.timers.nowMs < endMs) {
    await world.sleep(200);
    result.confirmation = /caudal\.remote\.restore\.takeover=[\w-]+/.exec(reasonOf() ?? '')?.[0];
  }
  return result;
}

async function emptyTopics(fixture: Fixture, { address }: SimMachine): Promise<void> {
  const bootstrap = [{ host: address, port: brokerPort }];
  const timeouts = { connectTimeoutMs: 1_000, requestTimeoutMs: 2_000, retryTimeoutMs: 2_000 };
  const cluster = new Cluster(fixture.newMachine().ports, { bootstrap, clientId: 'staging', ...timeouts });
  fixture.note('the second cluster serves, and deletes all records');
  for (const topic of fixture.topicNames) {
    const query = { topic, partition: undefined, before: { kind: 'end' } } as const;
    const plan = await attempted(planRecordDeletion(cluster, query));
    for (const range of plan?.ranges ?? []) await attempted(deleteRecords(cluster, plan!, range));
  }
  fixture.count('second cluster that deletes records');
}

async function giveBack({ fixture, cluster }: Desk): Promise<void> {
  const hasProblem = (): boolean =>
    fixture.brokers.some((broker) => broker.bucketStatus().problem?.reason === 'superseded');
  await fixture.until('the first cluster reports that another one has its bucket', hasProblem, 180_000);
  fixture.note('gives the bucket back');
  fixture.ledger.tookBucketBack = true;
  await insist(fixture, 'give the bucket back', () => takeRestorePoint(cluster, true).then(() => true));
  // The administrator never restores a point of the second cluster.
  fixture.preparedAtMs = fixture.world.timers.nowMs;
  fixture.count('bucket that is given back');
}

export const startSecondCluster: Action = async (desk) => {
  const { fixture } = desk;
  const { world, prng, bucket, setup } = fixture;
  await untilPointExists(desk);
  const ownerOf = (): string | undefined => bucket.points.at(-1)?.id.slice(0, -10);
  const owner = ownerOf();
  const sinceMs = world.timers.nowMs;
  const machine = fixture.newMachine();
  machine.ownBucket = bucket.server;
  fixture.ledger.sharesBucket = true;
  const first = await start(fixture, machine, []);
  let { serves } = first;
  const { confirmation } = first;
  fixture.count('second cluster');
  const seemsAlive = fixture.disturbedUntilMs < sinceMs && !setup.faults.some((name) => name in bucketFaults);
  if (seemsAlive && ownerOf() !== owner)
    throw new Violation('a second cluster takes the bucket of a running one unasked');
  if (confirmation !== undefined && prng.chance(0.6)) {
    machine.kill();
    fixture.note(`the second cluster gets ${confirmation}`);
    ({ serves } = await start(fixture, machine, [confirmation]));
  }
  if (serves) await Promise.all([emptyTopics(fixture, machine), world.sleep(12_000)]);
  machine.kill();
  await world.sleep(lateRequestMs);
  fixture.ledger.sharesBucket = false;
  if (ownerOf() !== owner) await giveBack(desk);
};
