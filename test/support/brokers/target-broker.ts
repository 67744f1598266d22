/** A broker in the process of the test, with real sockets and one mirror. Its mirror is stored without a check of the source cluster. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Broker } from '../../../broker/broker.ts';
import type { TopicImage } from '../../../broker/core/metadata/topics.ts';
import { alterMirror, describeMirror } from '../../../client/admin/mirrors.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { removeFolder, temporaryFolder } from '../process.ts';
import { reservePort } from '../reserved-port.ts';
import { untilPasses } from '../until.ts';
import { clientWith, type Settings, startBroker } from './tls-fixture.ts';

const name = 'old';

export class TargetBroker {
  readonly client: Cluster;
  readonly #broker: Broker;
  /** The warnings of the broker, and each description that a test has seen. */
  readonly #shown: string[];

  constructor(broker: Broker, client: Cluster, warnings: string[]) {
    this.#broker = broker;
    this.client = client;
    this.#shown = warnings;
  }

  create(settings: Settings): Promise<unknown> {
    const configs = { 'caudal.sync.interval.ms': '200', ...settings };
    return alterMirror(this.client, { name, action: 'create', configs, skipsSourceCheck: true });
  }

  alter(configs: Readonly<Record<string, string | null>>): Promise<unknown> {
    return alterMirror(this.client, { name, action: 'alter', configs, skipsSourceCheck: true });
  }

  topic(topic: string): TopicImage | undefined {
    return this.#broker.metadata.image().topics.visibleByName.get(topic);
  }

  untilEnd(topic: string, endOffset: number): Promise<void> {
    return untilPasses(() =>
      assert.equal(this.#broker.replicas.visibleTopicByName(topic)?.replicas[0]?.highWatermark, endOffset),
    );
  }

  /** Each problem of the mirror or of a whole topic, as `cause topic: message`. */
  async #problems(): Promise<string[]> {
    const view = await describeMirror(this.client, name);
    this.#shown.push(JSON.stringify(view));
    return view.problems
      .filter(({ partition }) => partition === null)
      .map(({ cause, topic, message }) => `${cause} ${topic ?? ''}: ${message}`);
  }

  untilProblem(wanted: RegExp): Promise<void> {
    return untilPasses(
      async () => assert.match((await this.#problems()).join('\n'), new RegExp(wanted, 'm')),
      { pauseMs: 100 },
    );
  }

  /** Waits until the mirror has these problems, and no others. */
  untilProblems(wanted: readonly RegExp[]): Promise<void> {
    const check = async (): Promise<void> => {
      const problems = await this.#problems();
      for (const pattern of wanted) assert.match(problems.join('\n'), new RegExp(pattern, 'm'));
      assert.deepEqual(
        problems.filter((line) => !wanted.some((pattern) => pattern.test(line))),
        [],
      );
    };
    return untilPasses(check, { pauseMs: 100 });
  }

  async assertHidden(secrets: readonly string[]): Promise<void> {
    await this.#problems();
    assert.ok(this.#shown.some((line) => line.startsWith('a mirror has a problem')));
    for (const secret of secrets)
      assert.deepEqual(
        this.#shown.filter((line) => line.includes(secret)),
        [],
      );
  }
}

/** Starts a broker on a free port, and stops it at the end of the test. */
export async function startOwnBroker(
  context: TestContext,
  settings: Settings,
  warnings: string[] = [],
): Promise<{ readonly broker: Broker; readonly bootstrap: string }> {
  const folder = await temporaryFolder('mirror');
  const bootstrap = `127.0.0.1:${await reservePort()}`;
  const broker = await startBroker(
    { 'log.dirs': folder, listeners: `PLAINTEXT://${bootstrap}`, ...settings },
    { warnings },
  );
  context.after(async () => {
    await broker.stop();
    await removeFolder(folder);
  });
  return { broker, bootstrap };
}

export async function startTarget(context: TestContext, settings: Settings = {}): Promise<TargetBroker> {
  const warnings: string[] = [];
  const { broker, bootstrap } = await startOwnBroker(context, settings, warnings);
  const client = await clientWith(bootstrap, {});
  context.after(() => client.close());
  return new TargetBroker(broker, client, warnings);
}
