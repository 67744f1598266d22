// What the handlers of the service share: the data of one request, and helpers for responses and lists.

import type { Timers } from '../../../../common/port/timers.ts';
import type { RegistryQuery, RegistryResponse } from '../rules/api.ts';
import { RegistryRefusal } from '../rules/refusal.ts';
import type { RegistryState } from '../rules/registry-state.ts';
import { withReferrers } from '../rules/api/references.ts';
import type { StoredVersion } from '../rules/state/stored-subject.ts';
import type { CallerAccess } from './caller-access.ts';
import type { SchemaTexts } from './schema-texts.ts';
import type { RegistryUnavailable } from './service-ports.ts';

export interface ServiceCall {
  /** It can change at every `await`. */
  readonly state: RegistryState;
  readonly access: CallerAccess;
  /** The context of the path, or the default one. */
  readonly context: string;
  readonly query: RegistryQuery;
  readonly texts: SchemaTexts;
  readonly timers: Pick<Timers, 'budget'>;
}

/** A long list lets other requests run after this many items. */
export const itemsOfTurn = 2000;

/** Like `filter`, but lets other requests run. It stops at `countMax` results. */
export async function filterInTurns<Item>(
  timers: ServiceCall['timers'],
  items: Iterable<Item>,
  fits: (item: Item) => boolean,
  countMax: number = Infinity,
): Promise<Item[]> {
  const found: Item[] = [];
  let visited = 0;
  for (const item of items) {
    if (fits(item) && found.push(item) >= countMax) break;
    if (++visited % itemsOfTurn === 0) await timers.budget.nextSlice();
  }
  return found;
}

/** A consumer needs the schemas that the schemas of its topic refer to. So the right on a referrer is enough. */
export async function mayReadOneOf(call: ServiceCall, versions: Iterable<StoredVersion>): Promise<boolean> {
  const { state, access, timers } = call;
  const mayDescribe = ({ subject }: StoredVersion): boolean => access.may('Describe', subject.name);
  const readable = await filterInTurns(timers, withReferrers(state, versions), mayDescribe, 1);
  return readable.length > 0;
}

export const okResponse = (body: unknown): RegistryResponse => ({ status: 200, body });

export const unavailableRefusal = ({ message }: RegistryUnavailable): RegistryRefusal =>
  new RegistryRefusal('unknownLeader', message);

/** The indexes of a page. A limit below 1 means no limit. */
export function pageRange({ offset = 0, limit = -1 }: RegistryQuery): { start: number; end: number } {
  if (Number.isNaN(offset) || Number.isNaN(limit))
    throw new RegistryRefusal('badRequest', 'The parameters offset and limit must be whole numbers.');
  const start = Math.max(0, offset);
  return { start, end: limit > 0 ? start + limit : Infinity };
}

export function pageOf<Item>(items: readonly Item[], query: RegistryQuery): Item[] {
  const { start, end } = pageRange(query);
  return items.slice(start, end);
}
