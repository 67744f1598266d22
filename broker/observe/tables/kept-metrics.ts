// Metrics of kept records: those that have left their logs unasked.

import type { MetricDefinition } from '../../../common/base/metrics.ts';
import { counter, gauge } from '../../../common/base/metric-kinds.ts';

const labels = ['place', 'reason', 'routine'];

export const keptMetrics: Readonly<
  Record<'entries' | 'bytes' | 'deadline' | 'givenUpEntries' | 'givenUpBytes', MetricDefinition>
> = {
  entries: gauge(
    'caudal_kept_entries',
    'Ranges of kept records. The place is `disk` for this broker, or `bucket`, which only the writer of the last restore point reports. `routine` is `true` for the usual deletions at the source of a mirror.',
    labels,
  ),
  bytes: gauge('caudal_kept_bytes', 'Bytes of kept records.', labels),
  deadline: gauge(
    'caudal_kept_next_deadline_timestamp_seconds',
    'The time at which the next kept records are destroyed.',
    labels,
  ),
  givenUpEntries: counter(
    'caudal_kept_given_up_entries_total',
    'Ranges of kept records that this broker has destroyed before their deadline, because its disk was nearly full.',
  ),
  givenUpBytes: counter('caudal_kept_given_up_bytes_total', 'Bytes of these ranges.'),
};
