/**
 * The actions of a reconciliation in the brokers: settings, reset, rebalance. Each step can be repeated after a crash at any await.
 * - Settings: the status records the names before they are set, so that the operator can always remove them again.
 * - Reset: it is planned and recorded as Running before it is executed. The brokers ignore a repeated id, so after a crash only the
 *   record is written again. The brokers refuse it while a share group has members. It is then Waiting, and is tried again.
 * - Rebalance: it is executed, then recorded. A crash in between causes a second rebalance, which moves no partitions.
 */
import type { ResetSpec, ResetStatus } from '../api/v1alpha1/consumer-group.ts';
import { BrokerRefusal } from '../runtime/brokers.ts';
import { keyOf, keyText } from '../runtime/kubernetes.ts';
import { type ConsumerGroup, consumerGroups } from '../runtime/resources.ts';
import { rfc3339 } from '../runtime/rfc3339.ts';
import type { GroupSettings, ResetOutcome, ResetRequest } from './admin.ts';
import type { Outcome } from './conditions.ts';
import type { GroupReconciliation } from './group-reconciliation.ts';
import {
  hasSettings,
  isResetWaiting,
  rebalanceAsked,
  requestText,
  resetRequest,
  resetStep,
  settingsChange,
  wantedSettings,
} from './plan.ts';

/** Limits of the status schema. */
const movesMax = 1000;
const messageLengthMax = 2048;

export type Refused = Extract<Outcome, { readonly kind: 'refused' }>;

/** Applies the settings. Returns the reason if the brokers reject them. */
export async function applySettings(pass: GroupReconciliation): Promise<Refused | undefined> {
  if (!hasSettings(pass.group.spec, pass.kept)) return undefined;
  const wanted = wantedSettings(pass.group.spec);
  try {
    await alterSettings(pass, wanted);
  } catch (error) {
    if (!(error instanceof BrokerRefusal)) throw error;
    return { kind: 'refused', what: 'InvalidConfig', words: error.message };
  }
  const { settings: _former, ...others } = pass.kept;
  pass.kept = wanted.size === 0 ? others : { ...others, settings: [...wanted.keys()].toSorted() };
  return undefined;
}

async function alterSettings(pass: GroupReconciliation, wanted: GroupSettings): Promise<void> {
  const { cluster, groupId, group } = pass;
  const { admin, events, pace } = pass.dependencies;
  const owned = pass.kept.settings ?? [];
  const change = settingsChange(wanted, await pass.of(admin.settings(cluster, groupId)), owned);
  if (change === undefined) return;
  const [resource, planId] = [keyText(keyOf(group)), JSON.stringify([[...change.set], change.remove])];
  // Another program keeps reverting the settings. A later reconciliation tries again.
  if (pace.delayMs(resource, planId) > 0) return;
  await pass.note({ settings: [...new Set([...owned, ...wanted.keys()])].toSorted() });
  await pass.of(admin.alterSettings(cluster, groupId, change));
  pace.acted(resource, planId);
  const set = [...change.set].map(([key, value]) => `${key}=${value}`);
  const removed = change.remove.map((key) => `${key} back to its default`);
  events.normal(group, 'SettingsApplied', `Set ${[...set, ...removed].join(', ')}`);
}

/**
 * Executes the reset, if one is due. Returns the reason if the brokers reject it, or have rejected it in an earlier reconciliation.
 */
export async function carryOutReset(pass: GroupReconciliation): Promise<Refused | undefined> {
  const spec = pass.group.spec.reset;
  const step = resetStep(spec, pass.kept.reset);
  if (spec === undefined) {
    const { reset: withdrawn, ...others } = pass.kept;
    if (withdrawn?.state === 'Waiting') pass.kept = others;
    return undefined;
  }
  if (step !== 'none') {
    try {
      await (step === 'plan' ? planReset(pass, spec) : doReset(pass, spec));
    } catch (error) {
      if (!(error instanceof BrokerRefusal)) throw error;
      if (error.code === 'NON_EMPTY_GROUP') deferReset(pass, spec);
      else failReset(pass, spec, error.message);
    }
  }
  const { reset } = pass.kept;
  return reset?.id === spec.id && reset.state === 'Failed'
    ? { kind: 'refused', what: 'ResetRefused', words: reset.message ?? 'no reason was given' }
    : undefined;
}

async function planReset(pass: GroupReconciliation, spec: ResetSpec): Promise<void> {
  const outcome = await requestReset(pass, spec, true);
  const message = `${movesText(outcome)}; set reset.dryRun to false to execute it`;
  pass.kept = { ...pass.kept, reset: resetStatus(pass, spec, { state: 'Planned', message, outcome }) };
}

async function doReset(pass: GroupReconciliation, spec: ResetSpec): Promise<void> {
  const { id, state } = pass.kept.reset ?? {};
  if (id !== spec.id || (state !== 'Running' && state !== 'Waiting')) {
    const planned = await requestReset(pass, spec, true);
    await pass.note({ reset: resetStatus(pass, spec, { state: 'Running', outcome: planned }) });
  }
  const running = pass.kept.reset;
  const outcome = await requestReset(pass, spec, false);
  const { events } = pass.dependencies;
  if (outcome.alreadyDone) {
    const message = 'Already done before this was recorded; the offsets are those that were planned';
    const planned = {
      alreadyDone: true,
      fencedMembers: running?.fencedMembers ?? 0,
      offsets: running?.offsets ?? [],
    };
    pass.kept = {
      ...pass.kept,
      reset: resetStatus(pass, spec, { state: 'Done', message, outcome: planned }),
    };
    events.normal(pass.group, 'OffsetsReset', `Reset ${spec.id} ${requestText(spec)} was already done`);
    return;
  }
  const message = movesText(outcome);
  pass.kept = { ...pass.kept, reset: resetStatus(pass, spec, { state: 'Done', message, outcome }) };
  events.normal(pass.group, 'OffsetsReset', `Reset ${spec.id} ${requestText(spec)}: ${message}`);
}

function deferReset(pass: GroupReconciliation, spec: ResetSpec): void {
  if (isResetWaiting(pass.group.spec, pass.kept.reset)) return;
  const message = 'Only a share group without members can be reset';
  const waiting = resetStatus(pass, spec, { state: 'Waiting', message });
  pass.kept = { ...pass.kept, reset: { ...pass.kept.reset, ...waiting } };
  pass.dependencies.events.normal(
    pass.group,
    'ResetWaiting',
    `Reset ${spec.id} ${requestText(spec)}: ${message}`,
  );
}

function failReset(pass: GroupReconciliation, spec: ResetSpec, words: string): void {
  const message = words.slice(0, messageLengthMax);
  pass.kept = { ...pass.kept, reset: resetStatus(pass, spec, { state: 'Failed', message }) };
  pass.dependencies.events.warning(
    pass.group,
    'ResetRefused',
    `Reset ${spec.id} ${requestText(spec)}: ${message}`,
  );
}

function requestReset(pass: GroupReconciliation, spec: ResetSpec, dryRun: boolean): Promise<ResetOutcome> {
  const request: ResetRequest | undefined = resetRequest(pass.group, spec, dryRun);
  if (request === undefined) throw new BrokerRefusal('INVALID_REQUEST', `${spec.time} is not a valid time`);
  return pass.of(pass.dependencies.admin.reset(pass.cluster, pass.groupId, request));
}

interface ResetNote {
  readonly state: ResetStatus['state'];
  readonly message?: string;
  readonly outcome?: ResetOutcome;
}

function resetStatus(
  pass: GroupReconciliation,
  spec: ResetSpec,
  { state, message, outcome }: ResetNote,
): ResetStatus {
  return {
    id: spec.id,
    state,
    request: requestText(spec),
    time: rfc3339(pass.dependencies.clock.wall()),
    ...(message === undefined ? {} : { message }),
    ...(outcome === undefined
      ? {}
      : { fencedMembers: outcome.fencedMembers, offsets: outcome.offsets.slice(0, movesMax) }),
  };
}

function movesText({ offsets, fencedMembers }: ResetOutcome): string {
  const partitions = `${offsets.length} ${offsets.length === 1 ? 'partition moves' : 'partitions move'}`;
  return `${partitions}, ${fencedMembers} ${fencedMembers === 1 ? 'member joins' : 'members join'} again`;
}

/** Executes a requested rebalance. It is also recorded if the brokers reject it, for example because the group has no members. */
export async function carryOutRebalance(pass: GroupReconciliation): Promise<void> {
  const { admin, events, kubernetes } = pass.dependencies;
  if (!rebalanceAsked(pass.group.spec, pass.kept)) return;
  // The store may lag behind the record of the last reconciliation.
  const fresh = await pass.of(kubernetes.get<ConsumerGroup>(consumerGroups, keyOf(pass.group)));
  const request = pass.group.spec.rebalanceRequest;
  if (fresh === undefined || request === undefined || !rebalanceAsked(fresh.spec, fresh.status)) return;
  try {
    const members = await pass.of(admin.rebalance(pass.cluster, pass.groupId));
    events.normal(pass.group, 'RebalanceStarted', `Rebalance ${request}: ${members} members join again`);
  } catch (error) {
    if (!(error instanceof BrokerRefusal)) throw error;
    events.warning(pass.group, 'RebalanceRefused', `Rebalance ${request}: ${error.message}`);
  }
  pass.kept = { ...pass.kept, rebalanceRequest: request };
}
