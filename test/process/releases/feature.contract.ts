/** Tests of one feature on a single broker: a release writes, today's code goes on, and the newest release takes the folder back. */
import { test, type TestContext } from 'node:test';
import type { Cluster } from '../../../client/cluster.ts';
import { type CaudalOptions, type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { releasesWith } from './pairs.ts';
import { buildOf, type Release, today } from './releases.ts';
import { quickSettings } from './sample-data.ts';

export interface BrokerWithClient {
  readonly broker: CaudalPeer;
  readonly client: Cluster;
}

export interface ReleaseFixture extends BrokerWithClient {
  readonly context: TestContext;
  readonly release: Release;
  /** The programs that open the folder, in this order: today's, and after it the release if that is the newest. */
  readonly successors: readonly (readonly string[])[];
}

export async function startWithClient(
  context: TestContext,
  options: CaudalOptions = {},
): Promise<BrokerWithClient> {
  // Without the flag, only later starts would report the node id as a setting.
  const broker = await startCaudal({
    args: ['--node-id', '1'],
    ...options,
    settings: { ...quickSettings, ...options.settings },
  });
  const client = ownClient(broker.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
  context.after(async () => {
    client.close();
    await broker.remove();
  });
  return { broker, client };
}

/** Defines a test for each release that `releasesWith` chooses for `offer`. */
export async function testEachRelease(
  title: string,
  { offer, ...options }: CaudalOptions & { readonly offer: string },
  body: (fixture: ReleaseFixture) => Promise<void>,
): Promise<void> {
  const all = releasesWith(offer);
  for (const release of all)
    test(`${release.name}: ${title}`, { skip: await skipWithoutCommit(release) }, async (context) => {
      const { program } = await buildOf(release.commit);
      const successors = release === all.at(-1) ? [today.program, program] : [today.program];
      await body({
        ...(await startWithClient(context, { ...options, program })),
        context,
        release,
        successors,
      });
    });
}
