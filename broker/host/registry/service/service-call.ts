// What the handlers of the service share: the data of one request, and helpers for responses and lists.

import type { Timers } from '../../../../common/port/timers.ts';
import type { RegistryQuery, RegistryResponse } from '../../../core/registry/api.ts';
import { RegistryRefusal } from '../../../core/registry/refusal.ts';
import type { RegistryState } from '../../../core/registry/registry-state.ts';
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
  readonly timers: Pick<Timers, 'atEndOfTurn'>;
}

/** A long list lets other requests run after this many items. */
export const itemsOfTurn = 2000;

export const okResponse = (body: unknown): RegistryResponse => ({ status: 200, body });

export const unavailableRefusal = ({ message }: RegistryUnavailable): RegistryRefusal =>
  new RegistryRefusal('unknownLeader', message);

/** The indexes of a page. A limit below 1 means no limit. */
export function pageRange({ offset = 0, limit = -1 }: RegistryQuery): { start: number; end: number } {
  const start = Math.max(0, offset);
  return { start, end: limit > 0 ? start + limit : Infinity };
}

export function pageOf<Item>(items: readonly Item[], query: RegistryQuery): Item[] {
  const { start, end } = pageRange(query);
  return items.slice(start, end);
}
