/** The table of records, and the notices about what it lacks. */
import type { JSX } from 'preact';

import type { RecordPage, TopicRecord } from '../../../api/records.ts';
import { setQuery, useLocation } from '../../shell/router.tsx';
import { formatCount } from '../../ui/format.ts';
import { Badge, Time } from '../../ui/layout.tsx';
import { Notice } from '../../ui/states.tsx';
import { Preview } from './content.tsx';

export const placeOf = ({ partition, offset }: TopicRecord): string => `${partition}:${offset}`;

export const RecordTime = ({ record }: { record: TopicRecord }): JSX.Element =>
  record.exactTimestamp !== undefined || record.timestampMs < 0 ? (
    <span>{record.timestampMs === -1 ? 'none' : (record.exactTimestamp ?? record.timestampMs)}</span>
  ) : (
    <Time ms={record.timestampMs} millis />
  );

export const TransactionBadge = ({ record: { transaction } }: { record: TopicRecord }): JSX.Element | null =>
  transaction === 'aborted' ? (
    <Badge tone="bad">aborted</Badge>
  ) : transaction === 'open' ? (
    <Badge tone="warn">not stable</Badge>
  ) : null;

export function RecordList({ records }: { records: readonly TopicRecord[] }): JSX.Element {
  const chosen = useLocation().query.get('record');
  return (
    <div class="table rec-list">
      <div class="table-scroll">
        <table aria-label="Records">
          <thead>
            <tr>
              <th class="optional rec-time">Time</th>
              <th class="numeric">Partition</th>
              <th class="numeric">Offset</th>
              <th class="optional rec-key">Key</th>
              <th class="rec-value">Value</th>
            </tr>
          </thead>
          <tbody>
            {records.map((record) => {
              const place = placeOf(record);
              return (
                <tr
                  key={place}
                  aria-current={place === chosen}
                  onClick={() => setQuery({ record: place }, { push: chosen === null })}
                >
                  <td class="optional rec-time muted">
                    <RecordTime record={record} />
                  </td>
                  <td class="numeric muted">{record.partition}</td>
                  <td class="numeric">
                    <button
                      type="button"
                      data-place={place}
                      aria-label={`Open offset ${record.offset} of partition ${record.partition}`}
                    >
                      {record.offset}
                    </button>
                  </td>
                  <td class="optional rec-key mono">
                    <Preview content={record.key} />
                  </td>
                  <td class="rec-value mono">
                    <TransactionBadge record={record} />
                    <Preview content={record.value} />
                  </td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
    </div>
  );
}

const shownGapsMax = 5;

export function RangeNotices({ page }: { page: Pick<RecordPage, 'gaps' | 'ranges'> }): JSX.Element {
  const showsAll = useLocation().query.get('aborted') === 'true';
  const waiting = page.ranges.filter(({ unstableOffsets }) => unstableOffsets !== '0');
  const hidden = waiting.reduce((sum, { unstableOffsets }) => sum + BigInt(unstableOffsets), 0n);
  const reasons = [...Map.groupBy(page.gaps, ({ reason }) => reason)];
  return (
    <>
      {reasons.length > 0 && (
        <Notice tone="warn" title="Some records are missing">
          {reasons.slice(0, shownGapsMax).map(([reason, gaps]) => (
            <p key={reason}>
              {gaps.length === 1 ? 'Partition ' : 'Partitions '}
              {gaps
                .map(({ partition, fromOffset, toOffset }) =>
                  toOffset === undefined
                    ? partition
                    : `${partition} (offsets ${fromOffset} to ${BigInt(toOffset) - 1n})`,
                )
                .join(', ')}
              : {reason}
            </p>
          ))}
          {reasons.length > shownGapsMax && <p>There are {reasons.length - shownGapsMax} more causes.</p>}
        </Notice>
      )}
      {hidden > 0n && !showsAll && (
        <p class="muted">
          An open transaction hides {formatCount(hidden)} {hidden === 1n ? 'offset' : 'offsets'} at the end of{' '}
          {waiting.length === 1 ? `partition ${waiting[0]!.partition}` : `${waiting.length} partitions`}.
          Filters can show such records.
        </p>
      )}
    </>
  );
}
