/** The probe detects a turn of the event loop that computes for too long, and ignores one that only waits. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import type { LoopReport } from './loop-probe.ts';

async function probed(program: string): Promise<LoopReport> {
  const folder = await temporaryFolder('probe');
  try {
    const file = join(folder, 'report.json');
    await writeFile(join(folder, 'program.mjs'), program);
    const probe = new URL('loop-probe.ts', import.meta.url).href;
    await mustRun(process.execPath, [`--import=${probe}`, join(folder, 'program.mjs')], {
      env: { LOOP_PROBE: file },
    });
    return JSON.parse(await readFile(file, 'utf8')) as LoopReport;
  } finally {
    await removeFolder(folder);
  }
}

const after = `await new Promise((resolve) => setTimeout(resolve, 700));`;

test('measures a turn that computes for 120 ms', async () => {
  const busy = `for (const begun = process.threadCpuUsage(); process.threadCpuUsage(begun).user < 120_000; );`;
  const { workMsMax, lagMsMax } = await probed(`${after} ${busy} ${after}`);
  assert.ok(workMsMax > 50, `${workMsMax} ms`);
  assert.ok(lagMsMax > 100, `${lagMsMax} ms`);
});

test('measures work in units that do not depend on the speed of the machine', async () => {
  const reference = `import { referenceWork } from '${new URL('loop-probe.ts', import.meta.url).href}';`;
  const { workUnitsMax } = await probed(
    `${reference} ${after} for (let n = 0; n < 200; n++) referenceWork(); ${after}`,
  );
  assert.ok(workUnitsMax > 100 && workUnitsMax < 400, `${workUnitsMax} units instead of 200`);
});

test('reports a turn that only waits for 200 ms as delayed, but not as busy', async () => {
  const idle = `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);`;
  const { workMsMax, lagMsMax } = await probed(`${after} ${idle} ${after}`);
  assert.ok(workMsMax < 100, `${workMsMax} ms`);
  assert.ok(lagMsMax > 150, `${lagMsMax} ms`);
});
