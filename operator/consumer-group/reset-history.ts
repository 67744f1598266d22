/**
 * The history of the resets of a group, which is a setting of the group in the brokers. The status of a resource is lost with the resource,
 * so only this history can keep a reset from running again. Pure.
 *
 * An entry is `done:ID`, or `refused:HASH:ID` with a hash of the request. Its text must not change between versions.
 * The entry `owner:NAMESPACE/NAME` names the resource that manages the group, once two have named it.
 */
import { xxhash32 } from '../../common/base/hash/xxhash32.ts';
import { resetHistoryConfig } from '../../common/protocol/operator-memory.ts';
import type { ResetSpec, ResetStatus } from '../api/v1alpha1/consumer-group.ts';
import type { GroupFacts, GroupSettings, GroupSettingsChange } from './admin.ts';
import { requestText } from './plan.ts';

/** A setting has at most 32,767 bytes. This leaves room for about 1,500 ids that are dates. */
const historyLengthMax = 30_000;

export const doneEntry = (id: string): string => `done:${encodeURIComponent(id)}`;

/** A refused reset has changed nothing, so a corrected request may use its id again. */
export function refusedEntry(spec: ResetSpec): string {
  const bytes = new TextEncoder().encode(requestText(spec));
  return `refused:${xxhash32(bytes, 0, bytes.length).toString(16)}:${encodeURIComponent(spec.id)}`;
}

const ownerPrefix = 'owner:';

export const ownerIn = (history: readonly string[]): string | undefined =>
  history.findLast((entry) => entry.startsWith(ownerPrefix))?.slice(ownerPrefix.length);

export const withOwner = (history: readonly string[], owner: string): readonly string[] => [
  ...history.filter((entry) => !entry.startsWith(ownerPrefix)),
  ownerPrefix + owner,
];

/** Returns the entries, the oldest first. */
export const historyIn = (settings: GroupSettings): readonly string[] =>
  (settings.get(resetHistoryConfig) ?? '').split(',').filter((entry) => entry !== '');

/** Returns the `spec.reset.id` of the last reset of the group, if a resource has asked for it. The coordinator knows it as `UID/ID`. */
export const lastResourceResetOf = ({ lastResetId = '' }: GroupFacts): string | undefined =>
  /^[^/]+\/(.+)$/s.exec(lastResetId)?.[1];

/** Returns the entries that the status shows, and that the coordinator shows for an earlier reset than that of the spec. */
export function knownEntries(
  spec: ResetSpec | undefined,
  status: ResetStatus | undefined,
  facts: GroupFacts,
): readonly string[] {
  const entries = new Set<string>();
  const last = lastResourceResetOf(facts);
  if (last !== undefined && last !== spec?.id) entries.add(doneEntry(last));
  if (status?.state === 'Done') entries.add(doneEntry(status.id));
  const isRefused =
    status?.state === 'Failed' && status.id === spec?.id && status.request === requestText(spec);
  if (isRefused && !spec.dryRun) entries.add(refusedEntry(spec));
  return [...entries];
}

/** Returns the change that adds entries. It appends while there is room, so that a stale `history` cannot drop an entry. */
export function historyChange(history: readonly string[], added: readonly string[]): GroupSettingsChange {
  const all = [...history, ...added].join();
  if (all.length <= historyLengthMax)
    return { set: new Map(), remove: [], append: new Map([[resetHistoryConfig, added.join()]]) };
  const newest = all.slice(all.indexOf(',', all.length - historyLengthMax - 1) + 1);
  return { set: new Map([[resetHistoryConfig, newest]]), remove: [] };
}
