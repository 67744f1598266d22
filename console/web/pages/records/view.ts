/** The view that the address describes, and its parameters for the API. */
import type { Query } from '../../data/api.ts';

export const textFilters = ['text', 'key', 'header', 'headerValue', 'field', 'fieldValue'] as const;

export type StartKind = 'newest' | 'oldest' | 'time' | 'offset' | 'live';

export interface RecordView {
  readonly start: StartKind;
  readonly isNewestFirst: boolean;
  /** Without the cursor. */
  readonly selection: Query;
  /** The selection, or the cursor that replaces it. */
  readonly position: Query;
  readonly filter: Query;
  readonly hasFilter: boolean;
}

export function viewOf(query: URLSearchParams): RecordView {
  const get = (name: string): string | undefined => query.get(name) || undefined;
  const [from, timeMs, offset, cursor, aborted] = ['from', 'timeMs', 'offset', 'cursor', 'aborted'].map(get);
  const start = from === 'live' || from === 'oldest' ? from : timeMs ? 'time' : offset ? 'offset' : 'newest';
  const starts = {
    newest: {},
    live: {},
    oldest: { direction: 'forward' },
    time: { timeMs },
    offset: { offset },
  };
  const selection = { partitions: get('partitions'), aborted, ...starts[start] };
  return {
    start,
    isNewestFirst: start === 'newest' || start === 'live',
    selection,
    position: cursor === undefined ? selection : { cursor, aborted },
    filter: Object.fromEntries([...textFilters, 'regex'].map((name) => [name, get(name)])),
    hasFilter: textFilters.some(get),
  };
}

/** Enough for one line of the list. */
export const listPreviewBytes = 400;
