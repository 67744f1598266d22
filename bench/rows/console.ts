/** Rows 85 to 88: the console. Each experiment builds its data once, on a broker and a console of its own. */
import assert from 'node:assert/strict';
import type { Browser } from 'playwright-core';

import { createTopics } from '../../client/admin/admin.ts';
import { commitOffsets } from '../../client/groups/group-offsets.ts';
import type { RecordPage, ScanLine } from '../../console/api/records.ts';
import type { TopicList } from '../../console/api/topics.ts';
import { startCaudal } from '../../test/support/caudal.ts';
import { type ConsoleProcess, startConsole } from '../../test/support/console/console.ts';
import { writeFiller } from '../../test/support/console/records.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { mustRun } from '../../test/support/process.ts';
import { startBrowser } from '../../test/support/programs/browser.ts';
import { batchOf, record } from '../../test/support/wire/batch.ts';
import { WireClient } from '../../test/support/wire/client.ts';
import type { Experiment, Target } from '../experiment.ts';
import { peakResidentBytesOf } from '../process-facts.ts';

const patienceMs = 300_000;
const atMost = (absoluteAtMost: number): Target => ({ ratio: 'at most', value: Infinity, absoluteAtMost });
const scaled = (count: number, share: number): number => Math.ceil(count * share);
const numbers = (length: number): number[] => Array.from({ length }, (_, at) => at);

interface Site {
  readonly bootstrap: string;
  readonly running: ConsoleProcess;
  readonly cleanUp: AsyncDisposableStack;
}

/** Builds the site at the first call of `of`. `remove` also stops a site that was built in part. */
function once<T>(fill: (site: Site, share: number) => Promise<T>): {
  of(share: number): Promise<Site & T>;
  remove(): Promise<void>;
} {
  let cleanUp = new AsyncDisposableStack();
  let built: Promise<Site & T> | undefined;
  const build = async (share: number): Promise<Site & T> => {
    const broker = await startCaudal({ settings: { 'log.flush.mode': 'replicated' } });
    cleanUp.defer(() => broker.remove());
    const running = await startConsole(broker);
    cleanUp.defer(() => running.stop());
    const site = { bootstrap: broker.bootstrap, running, cleanUp };
    return { ...site, ...(await fill(site, share)) };
  };
  return {
    of: (share) => (built ??= build(share)),
    async remove() {
      await cleanUp.disposeAsync();
      cleanUp = new AsyncDisposableStack();
      built = undefined;
    },
  };
}

const manyTopics = once(async ({ bootstrap, running, cleanUp }, share) => {
  const topics = scaled(10_000, share);
  const groups = scaled(1_000, share);
  const client = ownClient(bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
  cleanUp.defer(() => client.close());
  const wanted = numbers(topics).map((at) => ({
    name: `topic-${at}`,
    partitions: 1,
    replicationFactor: 1,
    configs: new Map<string, string>(),
  }));
  for (let at = 0; at < topics; at += 1_000)
    for (const { error } of await createTopics(client, wanted.slice(at, at + 1_000))) assert.ifError(error);
  const commit = (at: number): Promise<unknown> =>
    commitOffsets(client, `group-${at}`, [{ topic: `topic-${at}`, partition: 0, offset: 0 }]);
  for (let at = 0; at < groups; at += 100)
    await Promise.all(
      numbers(groups)
        .slice(at, at + 100)
        .map(commit),
    );
  const isWhole = (list: TopicList): boolean =>
    list.gaps.length === 0 && list.topics.filter(({ groupCount }) => groupCount > 0).length === groups;
  for (const untilMs = Date.now() + patienceMs; !isWhole(await running.json('/topics')); )
    assert.ok(Date.now() < untilMs, 'the console does not see all groups');
  const browser = await startBrowser();
  cleanUp.defer(() => browser.close());
  return { browser, topics };
});

/** Runs in the page. It ends after the frame that shows the text. */
const timeOfText = (text: string): string => `new Promise((done) => {
  const look = () => document.querySelector('main')?.textContent.includes(${JSON.stringify(text)})
    ? requestAnimationFrame(() => setTimeout(() => done(performance.now())))
    : setTimeout(look, 10);
  look();
})`;
const transferredBytes = 'performance.getEntries().reduce((sum, one) => sum + (one.transferSize ?? 0), 0)';

/** Opens a page with an empty cache. */
async function visit(browser: Browser, url: string, text: string): Promise<{ ms: number; bytes: number }> {
  await using page = await browser.newPage();
  await page.goto(url, { waitUntil: 'commit', timeout: patienceMs });
  const ms = await page.evaluate<number>(timeOfText(text));
  await page.waitForLoadState('networkidle');
  return { ms, bytes: await page.evaluate<number>(transferredBytes) };
}

const usable = {
  row: 86,
  unit: 'ms',
  oursOnly: true,
  target: atMost(1_000),
  limit:
    'The topic list sends all topics to the browser, 2.4 MB of JSON, because the page searches and sorts them itself. A request also waits if the one thread of the console is decoding a new sample of all partitions.',
};

const pages: Experiment = {
  name: 'pages of the console',
  how: 'Chromium with an empty cache opens the console of one broker with 10,000 topics of one partition and 1,000 groups. The time is from the navigation to the frame that shows the data. The size is all that the overview transfers, with its data',
  regime: 'page cache',
  usesSharedBrokers: false,
  measures: [
    {
      key: 'consoleFirstPage',
      row: 85,
      unit: 'KB',
      metric: 'console: first page, compressed',
      oursOnly: true,
      target: atMost(200),
    },
    { key: 'consoleOverview', metric: 'console: overview, 10,000 topics and 1,000 groups', ...usable },
    { key: 'consoleTopics', metric: 'console: list of these topics', ...usable },
  ],
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    const { browser, running, topics } = await manyTopics.of(share);
    const count = topics.toLocaleString('en-US');
    const overview = await visit(browser, running.url, `Topics${count}`);
    const list = await visit(browser, `${running.url}topics`, `${count} topics`);
    return {
      figures: {
        consoleFirstPage: overview.bytes / 1000,
        consoleOverview: overview.ms,
        consoleTopics: list.ms,
      },
    };
  },
  finish: () => manyTopics.remove(),
};

const manyPartitions = once(async ({ bootstrap, cleanUp }, share) => {
  const wire = await WireClient.connect(bootstrap);
  cleanUp.defer(() => wire.close());
  const partitions = scaled(100, share);
  await wire.createTopic('wide', { partitions });
  for (let at = 0; at < 20 * partitions; at++) {
    const records = numbers(150).map((n) => record(`${n} `.padEnd(100, 'hay '), { timestamp: Date.now() }));
    await wire.append('wide', batchOf(records), at % partitions);
  }
  return {};
});

const newest: Experiment = {
  name: 'newest records in the console',
  how: 'one request to the HTTP API for the newest 50 records of a topic with 100 partitions. Each has 20 batches of 16 KB, with records of 100 bytes',
  regime: 'page cache',
  usesSharedBrokers: false,
  measures: [
    {
      key: 'consoleNewest',
      row: 87,
      unit: 'ms',
      metric: 'console: newest 50 records of 100 partitions',
      oursOnly: true,
      target: atMost(300),
      limit:
        'The console fetches and decodes the last batch of each partition before it can merge them by time.',
    },
  ],
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    const { running } = await manyPartitions.of(share);
    const startedMs = performance.now();
    const { records } = await running.json<RecordPage>('/topics/wide/records?limit=50');
    assert.equal(records.length, 50);
    return { figures: { consoleNewest: performance.now() - startedMs } };
  },
  finish: () => manyPartitions.remove(),
};

const needles = 6;

const haystack = once(async ({ bootstrap, cleanUp }, share) => {
  const wire = await WireClient.connect(bootstrap);
  cleanUp.defer(() => wire.close());
  const batches = scaled(2_000, share);
  await wire.createTopic('hay', { partitions: needles });
  await writeFiller(wire, 'hay', batches, needles);
  for (const partition of numbers(needles)) await wire.append('hay', batchOf([record('needle')]), partition);
  return { records: batches * 5_000 + needles };
});

async function searchWithKcat(bootstrap: string): Promise<void> {
  const script = 'kcat -C -b "$0" -t hay -e -q | grep -c -F needle';
  const { stdout } = await mustRun('bash', ['-o', 'pipefail', '-c', script, bootstrap], {
    timeoutMs: patienceMs,
  });
  assert.equal(Number(stdout.toString()), needles);
}

async function searchWithConsole(running: ConsoleProcess, records: number): Promise<void> {
  const lines = await running.lines<ScanLine>('/topics/hay/records/search?text=needle');
  assert.equal(lines.flatMap((line) => line.records).length, needles);
  assert.equal(lines.at(-1)?.scannedRecords, records);
}

const search: Experiment = {
  name: 'search in the console',
  how: 'a search for a text in 10 million records of 100 bytes, in 6 partitions and uncompressed batches of 5,000, beside `kcat -C -e | grep` with its defaults on the same Caudal broker. Both must find all 6 matches. The memory is the peak of the console since its start',
  regime: 'page cache',
  peer: 'kcat and grep',
  usesSharedBrokers: false,
  warmUp: false,
  measures: [
    {
      key: 'consoleSearch',
      row: 88,
      unit: 'million records/s',
      metric: 'console: search for a text',
      target: { ratio: 'at least', value: 0.5 },
    },
    {
      key: 'consoleSearchMemory',
      row: 88,
      unit: 'MB',
      metric: 'console: peak memory in a search',
      oursOnly: true,
      target: atMost(200),
      limit: 'Each fetch gets new buffers, which stay resident until the next garbage collection.',
    },
  ],
  run: async (side, { share }) => {
    const { bootstrap, running, records } = await haystack.of(share);
    const startedMs = performance.now();
    await (side.ours ? searchWithConsole(running, records) : searchWithKcat(bootstrap));
    const consoleSearch = records / 1000 / (performance.now() - startedMs);
    const consoleSearchMemory = (await peakResidentBytesOf(running.child.pid!)) / 1e6;
    return { figures: { consoleSearch, consoleSearchMemory } };
  },
  finish: () => haystack.remove(),
};

export const consoleRows: readonly Experiment[] = [pages, newest, search];
