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

/**
 * A program with one turn of 200 units, on a machine that needs `unitMs` for a unit. Its clocks are simulated, because the speed of a
 * real machine can change by half between a turn and the measurement after it. Each reading of the time takes one unit.
 */
const onMachine = (unitMs: number): string => `
  let nowMs = performance.now();
  let user = 0;
  performance.now = () => (nowMs += ${unitMs});
  process.threadCpuUsage = (before) => ({ user: user - (before?.user ?? 0), system: 0 });
  ${after}
  nowMs += 200 * ${unitMs};
  user += 200 * ${unitMs} * 1000;
  ${after}`;

test('measures work in units that do not depend on the speed of the machine', async () => {
  for (const unitMs of [1, 4]) {
    const { workUnitsMax, workMsMax } = await probed(onMachine(unitMs));
    assert.equal(workMsMax, 200 * unitMs);
    assert.equal(Math.round(workUnitsMax), 200);
  }
});

test('reports a turn that only waits for 200 ms as delayed, but not as busy', async () => {
  const idle = `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);`;
  const { workMsMax, lagMsMax } = await probed(`${after} ${idle} ${after}`);
  assert.ok(workMsMax < 100, `${workMsMax} ms`);
  assert.ok(lagMsMax > 150, `${lagMsMax} ms`);
});
