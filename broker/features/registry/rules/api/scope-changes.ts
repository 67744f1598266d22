// Changes of configs and modes. A mode can always be changed, because nothing else could end READONLY.
//
// A *scope* is the subject or the context that has the setting. The empty scope is the default context (`../subject-names.ts`).

import type { RegistryMode } from '../../../../../common/admin-api/schema-registry.ts';
import type { ConfigUpdate } from '../bodies.ts';
import { accepted, type RegistryDecision } from '../changes.ts';
import { configRecord, modeRecord, scopeKey, type RegistryRecord } from '../records.ts';
import { RegistryRefusal } from '../refusal.ts';
import { registryLimits } from '../registry-limits.ts';
import type { RegistryState } from '../registry-state.ts';
import {
  checkScopeName,
  checkSubjectName,
  contextOf,
  globalContext,
  isContextScope,
  qualified,
} from '../subject-names.ts';
import { checkRoom } from './capacity.ts';
import { batchCharactersMax } from './deletion.ts';
import { checkWritable, modeInScope, nameOfScope, ownConfig, ownMode } from './scopes.ts';

const withoutNulls = (fields: object): Record<string, unknown> =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));

export function setConfig(state: RegistryState, scope: string, update: ConfigUpdate): RegistryDecision {
  checkScopeName(scope);
  checkWritable(state, scope);
  if (typeof update.alias === 'string' && update.alias !== '')
    checkSubjectName(qualified(update.alias, contextOf(scope)));
  const old = state.configs.get(scope);
  const config = withoutNulls({ ...old?.config, ...update });
  const record = configRecord(scope, { ...config, ...old?.unknownFields });
  if (record.value.length > registryLimits.configCharacters)
    throw new RegistryRefusal(
      'invalidBody',
      `The config has more than ${registryLimits.configCharacters} characters. Shorten its metadata or its rules.`,
    );
  if (old === undefined) checkRoom(state.configs.size + 1, 'settings');
  const growth = record.value.length - (old?.characters ?? 0);
  if (growth > 0) checkRoom(state.counts.characters + growth, 'storedCharacters');
  const { compatibilityLevel: compatibility = null, ...others } = config;
  return accepted([record], withoutNulls({ compatibility, ...others }));
}

export function deleteConfig(state: RegistryState, scope: string): RegistryDecision {
  if (scope !== '' && !state.configs.has(scope))
    throw new RegistryRefusal('subjectNotFound', `${nameOfScope(scope)} has no config of its own.`);
  checkWritable(state, scope);
  const records = state.configs.has(scope) ? state.tombstones(scopeKey('CONFIG', scope)) : [];
  return accepted(records, ownConfig(state, scope));
}

function hasLiveVersions(state: RegistryState, scope: string): boolean {
  if (!isContextScope(scope)) return state.subject(scope)?.latest !== undefined;
  const context = contextOf(scope);
  return state
    .sortedSubjects()
    .some(
      ({ name, latest }) =>
        latest !== undefined && (context === globalContext || contextOf(name) === context),
    );
}

export function setMode(
  state: RegistryState,
  scope: string,
  mode: RegistryMode,
  isForced: boolean,
): RegistryDecision {
  checkScopeName(scope);
  if (
    mode === 'IMPORT' &&
    !isForced &&
    modeInScope(state, scope) !== 'IMPORT' &&
    hasLiveVersions(state, scope)
  )
    throw new RegistryRefusal(
      'operationNotPermitted',
      `${nameOfScope(scope)} already has schemas, whose ids may conflict with imported ones. Import into an empty context, or add force=true.`,
    );
  if (!state.modes.has(scope)) checkRoom(state.modes.size + 1, 'settings');
  return accepted([modeRecord(scope, mode)], { mode });
}

/**
 * Also deletes the modes of `subjects`, for `recursive=true`. With such a list, even an empty one, the scope need not have a mode. The
 * outcome is `partial` if the tombstones need another batch.
 */
export function deleteMode(
  state: RegistryState,
  scope: string,
  subjects: readonly string[] | undefined,
): RegistryDecision {
  if (subjects === undefined && scope !== '' && !state.modes.has(scope))
    throw new RegistryRefusal('subjectNotFound', `${nameOfScope(scope)} has no mode of its own.`);
  const body = scope === '' || state.modes.has(scope) ? { mode: ownMode(state, scope) } : {};
  const records: RegistryRecord[] = [];
  let characters = 0;
  for (const subject of subjects ?? []) {
    if (!state.modes.has(subject)) continue;
    if (characters > batchCharactersMax)
      return { records, response: { kind: 'partial', response: { status: 200, body } } };
    for (const tombstone of state.tombstones(scopeKey('MODE', subject))) {
      records.push(tombstone);
      characters += tombstone.key.length;
    }
  }
  if (state.modes.has(scope)) records.push(...state.tombstones(scopeKey('MODE', scope)));
  return accepted(records, body);
}
