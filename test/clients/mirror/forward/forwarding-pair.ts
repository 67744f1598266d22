/** A broker of Apache Kafka, and a Caudal broker whose mirror forwards writes to it. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import type { Cluster } from '../../../../client/cluster.ts';
import { startCaudal } from '../../../support/caudal.ts';
import { ownClient } from '../../../support/own-client.ts';
import { type OldKafkaOptions, startOldKafka } from '../../../support/programs/old-kafka.ts';
import { until } from '../../../support/until.ts';
import type { ClientKind } from '../../conformance/clients.ts';
import type { RecordToWrite } from '../../conformance/commands.ts';
import type { DriverClient } from '../../conformance/driver-client.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { unexpiring } from '../../../support/wire/fixed-records.ts';

const name = 'old';

export interface ForwardingPair {
  readonly source: Cluster;
  readonly target: Cluster;
  /** Starts a client of the Caudal broker. */
  readonly startClient: (kind: ClientKind) => Promise<DriverClient>;
}

export const recordsOf = (values: readonly string[]): RecordToWrite[] =>
  values.map((value) => ({ key: null, value: Buffer.from(value) }));

/** `topics` has the settings of each topic. Resolves when the mirror copies all of them. */
export async function startForwarding(
  context: TestContext,
  options: OldKafkaOptions,
  topics: Readonly<Record<string, Readonly<Record<string, string>>>>,
): Promise<ForwardingPair> {
  const kafka = await startOldKafka(options);
  context.after(() => kafka.remove());
  const caudal = await startCaudal();
  context.after(() => caudal.remove());
  const source = ownClient(kafka.bootstrap);
  const target = ownClient(caudal.bootstrap);
  context.after(() => {
    source.close();
    target.close();
  });
  for (const [topic, configs] of Object.entries(topics))
    await new ClusterClient(source).createTopic(topic, unexpiring({ configs }));
  const configs = {
    'bootstrap.servers': kafka.bootstrap,
    'caudal.forward.writes': 'true',
    'caudal.promote.quiet.ms': '1000',
  };
  await alterMirror(target, { name, action: 'create', configs });
  const copiesAll = async (): Promise<boolean> => {
    const copied = (await describeMirror(target, name)).topics.filter(
      ({ lagRecords }) => lagRecords !== null,
    );
    return copied.length === Object.keys(topics).length;
  };
  await until('the mirror copies all topics', copiesAll, { pauseMs: 100 });
  const startClient = async (kind: ClientKind): Promise<DriverClient> => {
    const client = await kind.start(caudal.bootstrap);
    context.after(() => client.kill());
    return client as DriverClient;
  };
  return { source, target, startClient };
}

/** Orders the promotion when nothing blocks it, and again if a slow machine has made the mirror give it up. */
export async function promote({ target }: ForwardingPair): Promise<void> {
  let state = '';
  const isPromoted = async (): Promise<boolean> => {
    const { topics } = await describeMirror(target, name);
    state = JSON.stringify(topics);
    if (topics.every(({ phase, blockers }) => phase === 'copying' && blockers.length === 0))
      await alterMirror(target, { name, action: 'promote' }).catch((error: unknown) =>
        assert.match(String(error), /POLICY_VIOLATION/),
      );
    return topics.every(({ phase }) => phase === 'promoted');
  };
  await until(() => `the topics are promoted: ${state}`, isPromoted, { pauseMs: 100 });
}
