/** Runs the tests of the disk, of locks, of checksums and of codecs again, with Node and the native packages for arm64. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mustRun, run } from '../../support/process.ts';
import { armNode, root, skipWithoutEmulator } from './emulator.ts';

/** Each file, with one of its titles that must pass. */
const contracts: Readonly<Record<string, string>> = {
  'test/process/contract/disk.test.ts': 'os/disk: durable writes are readable immediately, aligned or not',
  'test/process/contract/file-ranges.test.ts': 'threads: writes and ranges keep their order',
  'broker/os/directory-lock.test.ts': 'another process with kernel locks holds the lock',
  'common/os/checksum.test.ts': 'the native module loads on this platform',
  'common/os/compression.test.ts': 'snappy: rejects input that is truncated',
  'test/clients/golden/compression.test.ts': 'decompresses java.zstd',
};

const leftOut = [
  // These disks have no code for a processor.
  '^sim-disk:',
  '^simulation:',
  '^observe/',
  // These measure time, which means nothing in an emulator.
  'event loop',
  // It depends on the text of a lock file. QEMU tells a process another start time of itself than the kernel tells other processes.
  'a copy of a locked folder',
  // These need too much CPU time there. data-folder.long.test.ts has the round trip of each codec.
  'round trips',
  '100 MiB',
  'mutated and random',
  'hostile input',
  'a missing native package',
  'without kernel locks',
];

test('the contracts of the disk, of locks, of checksums and of codecs hold on arm64', {
  skip: await skipWithoutEmulator(),
}, async (context) => {
  const node = await armNode();
  assert.equal(String((await mustRun(node, ['--print', 'process.arch'])).stdout), 'arm64\n');
  const flags = [
    '--test',
    '--test-isolation=none',
    '--test-reporter=tap',
    `--test-skip-pattern=${leftOut.join('|')}`,
  ];
  // With this variable, the child would take itself for a test file of this run, and run nothing.
  const command = ['-u', 'NODE_TEST_CONTEXT', node, ...flags, ...Object.keys(contracts)];
  const { code, stdout, stderr } = await run('env', command, { cwd: root, timeoutMs: 600_000 });
  const report = String(stdout);
  assert.equal(code, 0, `${report}\n${stderr}`);
  const passed = report.split('\n').filter((line) => line.startsWith('ok '));
  assert.deepEqual(
    passed.filter((line) => line.includes('# SKIP')),
    [],
  );
  for (const [file, title] of Object.entries(contracts))
    assert.ok(
      passed.some((line) => line.includes(title)),
      `${file} has not passed "${title}"`,
    );
  context.diagnostic(`${passed.length} tests have passed on arm64`);
});
