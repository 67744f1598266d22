/** The table of records, and the notices about what it lacks. */
import type { JSX } from 'preact';

import type { RecordPage, TopicRecord } from '../../../api/records.ts';
import { setQuery, useLocation } from '../../shell/router.tsx';
import { formatCount } from '../../ui/format.ts';
import { Badge, Time } from '../../ui/layout.tsx';
import { Notice } from '../../ui/states.tsx';
import { FieldCell, isNumericColumn } from './columns.tsx';
import { Preview } from './content.tsx';
import { FormatTag } from './format.tsx';
import { Visible } from './marked.tsx';
import type { RecordView } from './view.ts';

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

export interface RecordsViewProps {
  readonly topic: string;
  readonly view: RecordView;
  /** True if the registry has a subject for the values of the topic. */
  readonly hasSubject: boolean;
}

/** Says why a record was found, if neither its key nor its value shows it. */
const isFoundInHeader = ({ key, value, headers }: TopicRecord): boolean =>
  !key?.matches && !value?.matches && headers.some((header) => header.keyMatches ?? header.value?.matches);

function Headings({
  columns,
  isNumeric,
}: {
  columns: readonly string[];
  isNumeric: readonly boolean[];
}): JSX.Element {
  return (
    <tr>
      <th class="rec-time">Time</th>
      <th class="numeric">Partition</th>
      <th class="numeric">Offset</th>
      <th class="rec-key">Key</th>
      {columns.map((path, at) => (
        <th key={at} class={`rec-field ${isNumeric[at] ? 'numeric' : ''}`}>
          <bdi>
            <Visible text={path} />
          </bdi>
        </th>
      ))}
      <th class="rec-format">Format</th>
      <th class="rec-value">Value</th>
    </tr>
  );
}

export function RecordList(
  props: Omit<RecordsViewProps, 'topic'> & { records: readonly TopicRecord[] },
): JSX.Element {
  const { records, view, hasSubject } = props;
  const { query } = useLocation();
  const chosen = query.get('record');
  const isNumeric = view.columns.map((_, at) => isNumericColumn(records, at));
  // Another decoder does not look for a schema, so it cannot tell that a value has none.
  const isAutomatic = (query.get('valueDecoder') || 'auto') === 'auto';
  const expectsSchema =
    isAutomatic && (hasSubject || records.some(({ value }) => value?.schema !== undefined));
  return (
    <div class="table rec-list">
      <div class="table-scroll">
        <table aria-label="Records">
          <thead>
            <Headings isNumeric={isNumeric} columns={view.columns} />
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
                  <td class="rec-time muted">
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
                  <td class="rec-key mono">
                    <Preview content={record.key} isOneLine />
                  </td>
                  {record.fields?.map((field, at) => (
                    <FieldCell key={at} field={field} isNumeric={isNumeric[at]!} />
                  ))}
                  <td class="rec-format mono">
                    <FormatTag content={record.value} expectsSchema={expectsSchema} />
                  </td>
                  <td class="rec-value mono">
                    <TransactionBadge record={record} />
                    {isFoundInHeader(record) && <mark class="rec-tag">in a header</mark>}
                    <Preview content={record.value} isOneLine />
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
