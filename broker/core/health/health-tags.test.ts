// The tagged fields of the report and the verdict, also from a later release or with missing bytes.

import assert from 'node:assert/strict';
import test from 'node:test';
import { brokerId } from '../../../common/base/brand.ts';
import type { HealthReport } from './health-report.ts';
import { reportField, reportIn, verdictFields, verdictIn } from './health-tags.ts';
import { emptyVerdict } from './health-verdict.ts';

const broker = brokerId(7);
const report: HealthReport = {
  awakeMs: 1,
  disk: { pendingMs: 2, syncMs: 0.5, idleMs: Infinity },
  diskFault: 'full-disk',
  links: [{ broker, silentMs: 3 }],
  findings: [
    {
      broker,
      cause: 'unreachable',
      outcome: 'needed',
      forMs: 4,
      measuredMs: -5,
      usualMs: 6,
      waitMs: 8,
      peers: [broker],
    },
  ],
};

test('a report may have further bytes, and counts as absent if it lacks some', () => {
  const { tag, bytes } = reportField(report);
  assert.deepEqual(reportIn([{ tag, bytes: Uint8Array.of(...bytes, 1, 2) }]), report);
  for (const end of bytes.keys()) assert.equal(reportIn([{ tag, bytes: bytes.slice(0, end) }]), undefined);
});

test('a verdict is read without the findings whose cause is unknown', () => {
  const verdict = { findings: report.findings, probesDisks: true, probedBrokers: [broker] };
  const fields = verdictFields(verdict);
  assert.deepEqual(verdictIn(fields), verdict);
  const firstCauseAt = 5;
  fields[0]!.bytes[firstCauseAt] = 100;
  assert.deepEqual(verdictIn(fields), { ...verdict, findings: [] });
  assert.deepEqual(verdictFields(emptyVerdict), []);
});
