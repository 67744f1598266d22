/**
 * The programs in examples/, and how to test them against a broker with the commands of their README. The first command must show the
 * guarantee. Each further command has an option that breaks the guarantee, and the program must detect this.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type Peer, startPeer } from '../../support/peer.ts';
import { type Postgres, skipWithoutPostgres, startPostgres } from '../../support/programs/postgres.ts';
import { run } from '../../support/process.ts';
import { skipWithout, type Tool } from '../../support/toolchain.ts';
import { root } from '../../support/repository.ts';

const limitMs = 300_000;

interface Example {
  readonly name: string;
  /** Expected output of the first command, besides OK. */
  readonly shows: RegExp;
  /** Options that break the guarantee, each with the expected output. */
  readonly breaks: Readonly<Record<string, RegExp>>;
  readonly tools?: readonly Tool[];
  readonly postgres?: true;
  /** `make test` runs this example. */
  readonly isShort?: true;
}

export const examples: readonly Example[] = [
  {
    name: 'order-per-key',
    shows: /across customers: [1-9]\d* times an older event came after a younger one/,
    breaks: { '--without-key': /[1-9]\d* events of a customer came out of their order/ },
    isShort: true,
  },
  {
    name: 'groups',
    shows: /mailer: 400 of 400 orders/,
    breaks: {
      '--one-group': /the mailer saw \d+ different orders/,
      '--group-each': /800 orders were packed, 400 of them different/,
    },
  },
  {
    name: 'at-most-once',
    shows: /ended by SIGKILL\n(?:.*\n)*.* lost: (?:.*, )?alarm-40\b/,
    breaks: { '--commit-after': /sent twice: alarm-40$/m },
  },
  {
    name: 'at-least-once',
    shows: /killed by signal 9\n(?:.*\n)*.* 500 rows, 500 payments, 1247500 cents in the table/,
    breaks: {
      '--commit-first': /[1-9]\d* payments are missing, 0 are booked twice/,
      '--plain-insert': /0 payments are missing, [1-9]\d* are booked twice/,
    },
    tools: ['python'],
    postgres: true,
  },
  {
    name: 'exactly-once',
    shows: /killed in transaction 2, after 50 payments\n(?:.*\n)*200 payments, 200 receipts/,
    breaks: { '--read-uncommitted': /200 payments, 250 receipts/ },
  },
  {
    name: 'queue',
    shows: /58 jobs done by \d workers on one partition; dead letters: \[13, 42\]/,
    breaks: { '--accept-first': /jobs \[5, 13, 25, 42, 45\] are neither done nor dead letters/ },
    tools: ['python'],
  },
  {
    name: 'replay',
    shows: /v2 read 200 orders; 200 invoices are wrong\n(?:.*\n)*v3 read 200 orders; 0 invoices are wrong/,
    breaks: { '--too-late': /200 invoices are wrong after 0 orders were read again/ },
  },
  {
    name: 'slow-consumer',
    shows: /report: [1-9]\d* records behind when the last one was sent, 1000 of 1000 in the end/,
    breaks: { '--one-consumer': /the dashboard had [1-9]\d* records not within 1s/ },
    tools: ['go'],
  },
  {
    name: 'retention-edge',
    shows: /Offset out of range/,
    breaks: { '--silent': /does not know of [1-9]\d* records that it never saw/ },
    tools: ['python'],
  },
];

/** Shorter intervals than the defaults, so that the examples take less time. */
const settings = { 'log.retention.check.interval.ms': '250', 'group.initial.rebalance.delay.ms': '300' };

/** The commands of a README, in order. */
export function commandsOf(name: string): string[] {
  const text = readFileSync(join(root, 'examples', name, 'README.md'), 'utf8');
  const blocks = [...text.matchAll(/```sh\n([\s\S]*?)```/g)].flatMap(([, block]) => block!.split('\n'));
  return blocks.map((line) => line.replace(/\s+#.*$/, '')).filter((line) => line.startsWith('examples/run '));
}

export async function runCommand(
  command: string,
  env: Readonly<Record<string, string>> = {},
): Promise<{ code: number | null; output: string }> {
  const { code, stdout, stderr } = await run('bash', ['-c', command], { cwd: root, env, timeoutMs: limitMs });
  return { code, output: `${stdout.toString()}\n${stderr}` };
}

async function skipOf({ tools = [], postgres: needsPostgres }: Example): Promise<string | false> {
  return (await skipWithout(...tools)) || (needsPostgres === true && (await skipWithoutPostgres()));
}

/** Declares the tests of some examples. They share one broker. */
export function testExamples(chosen: readonly Example[]): void {
  let broker: Peer;
  let postgres: Postgres | undefined;
  before(async () => {
    broker = await startPeer({ settings });
    const needsPostgres = chosen.some((example) => example.postgres);
    if (needsPostgres && (await skipWithoutPostgres()) === false) postgres = await startPostgres();
  });
  after(async () => {
    await broker?.remove();
    await postgres?.remove();
  });
  const servers = (): Record<string, string> => ({
    KAFKA_BOOTSTRAP_SERVERS: broker.bootstrap,
    ...(postgres === undefined ? {} : { DATABASE_URL: postgres.url }),
  });

  for (const example of chosen)
    describe(example.name, async () => {
      const skip = await skipOf(example);
      test('shows its guarantee', { skip }, async () => {
        const { code, output } = await runCommand(commandsOf(example.name)[0]!, servers());
        assert.equal(code, 0, output);
        assert.match(output, /^OK: /m);
        assert.match(output, example.shows);
      });
      // These runs test the checks of an example.
      for (const [option, message] of Object.entries(example.breaks))
        test(`detects that ${option} breaks the guarantee`, { skip }, async () => {
          const { code, output } = await runCommand(`examples/run ${example.name} ${option}`, servers());
          assert.equal(code, 1, output);
          assert.match(output, /^BROKEN: /m);
          assert.match(output, message);
        });
    });
}
