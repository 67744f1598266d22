// Decides on a change of the registry: reads the state, and returns the records and the response. The state must have all earlier
// records of the log, so the leader decides on one change at a time.

import { assertNever } from '../../../../common/base/assert.ts';
import type { WallMs } from '../../../../common/base/brand.ts';
import { accepted, type IdSkip, type RegistryChange, type RegistryDecision } from './changes.ts';
import type { IdRange } from './id-ranges.ts';
import { assertInvariants } from './invariants.ts';
import { highestIdRecord, skippedIdsRecord } from './records.ts';
import { RegistryRefusal } from './refusal.ts';
import { registryLimits } from './registry-limits.ts';
import type { RegistryState } from './registry-state.ts';
import { deleteContext, deleteSubject, deleteVersion } from './api/deletion.ts';
import { register } from './api/registration.ts';
import { deleteConfig, deleteMode, setConfig, setMode } from './api/scope-changes.ts';

function skipIds(state: RegistryState, { count, mark, reserved = new Map() }: IdSkip): RegistryDecision {
  const raised = (id: number): number => Math.min(id + count, registryLimits.number);
  const records = [...new Set([...state.knownContexts(), ...reserved.keys()])].map((context) =>
    highestIdRecord(context, Math.max(raised(state.highestId(context)), reserved.get(context) ?? 0)),
  );
  return accepted([...records, skippedIdsRecord(raised(state.skippedId), mark)], {});
}

function decideOrRefuse(
  state: RegistryState,
  change: RegistryChange,
  now: WallMs,
  range: IdRange,
): RegistryDecision {
  switch (change.kind) {
    case 'register':
      return register(state, change, now, range);
    case 'deleteVersion':
      return deleteVersion(state, change);
    case 'deleteSubject':
      return deleteSubject(state, change.subject, change.isPermanent);
    case 'deleteContext':
      return deleteContext(state, change.context);
    case 'setConfig':
      return setConfig(state, change.scope, change.update);
    case 'deleteConfig':
      return deleteConfig(state, change.scope);
    case 'setMode':
      return setMode(state, change.scope, change.mode, change.isForced);
    case 'deleteMode':
      return deleteMode(state, change.scope, change.subjects);
    case 'skipIds':
      return skipIds(state, change);
    default:
      return assertNever(change);
  }
}

export function decideChange(
  state: RegistryState,
  change: RegistryChange,
  now: WallMs,
  range: IdRange,
): RegistryDecision {
  try {
    const decision = decideOrRefuse(state, change, now, range);
    assertInvariants(state, change, decision.records);
    return decision;
  } catch (error) {
    if (!(error instanceof RegistryRefusal)) throw error;
    return { records: [], response: { kind: 'answered', response: error.response } };
  }
}
