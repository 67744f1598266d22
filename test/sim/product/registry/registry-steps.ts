/** What the clients of the registry do. A step chooses its request by the present contents, so that most requests have an effect. */
import { firstRangeId } from '../../../../broker/features/registry/rules/id-ranges.ts';
import type { Prng } from '../../../../common/base/prng.ts';
import type { RegistryClient } from './registry-client.ts';
import type { Version } from './registry-contents.ts';
import type { RegistryModel } from './registry-model.ts';
import {
  bodyOf,
  checkedSubject,
  contextOf,
  fieldTypes,
  importLabel,
  importSubject,
  partSubject,
} from './sample-schemas.ts';

/** The steps of a round begin together, and share the context and the subject. So they often race. */
export interface Round {
  readonly prng: Prng;
  readonly model: RegistryModel;
  readonly context: string;
  /** With the prefix of the context. */
  readonly subject: string;
  /** Returns a number that no other call has returned. */
  readonly nextNumber: () => number;
}

type Step = (client: RegistryClient, round: Round) => Promise<unknown>;

export const subjectNames: readonly string[] = [
  'first',
  'second',
  partSubject,
  checkedSubject,
  importSubject,
];

const levels = [
  'NONE',
  'BACKWARD',
  'FORWARD',
  'FULL',
  'BACKWARD_TRANSITIVE',
  'FORWARD_TRANSITIVE',
  'FULL_TRANSITIVE',
];

const anyOf = <Item>(prng: Prng, items: readonly Item[]): Item | undefined =>
  items.length === 0 ? undefined : prng.pick(items);

const versionsOfContext = ({ model, context }: Round): Version[] =>
  model.contents.all.filter(({ subject }) => contextOf(subject) === context);

/** Mostly a stored id. The others are deleted, lost, or about to be assigned. */
function anyId(round: Round): number {
  const { prng, model, context } = round;
  const stored = anyOf(prng, versionsOfContext(round));
  if (stored !== undefined && prng.chance(0.6)) return stored.id;
  return Math.max(1, model.highestId(context) + prng.between(-2, 1));
}

const register: Step = async (client, round) => {
  const { prng, model, context, subject, nextNumber } = round;
  if (subject.endsWith(importSubject)) return importSchema(client, round);
  const mayRefer = !subject.endsWith(partSubject) && prng.chance(0.3);
  const part = mayRefer ? model.contents.liveVersionsOf(context + partSubject).at(-1) : undefined;
  // A repeated label gives a schema that another subject has, or that was deleted.
  // A request without references also finds the same text with references, so those schemas have other labels.
  const repeated = part === undefined ? 'shared' : 'linked';
  const label = prng.chance(0.2) ? `${repeated} ${prng.below(2)}` : `own ${nextNumber()}`;
  const body = bodyOf({ subject, label, fieldType: prng.pick(fieldTypes), partVersion: part?.version });
  const registered = await client.register(subject, body);
  if (registered === undefined) return;
  // A consumer asks any broker for the id at once.
  client.broker = prng.between(1, 3);
  return client.readId(context, registered.id);
};

/** The id is just above all others, where it races with the ids that the registry assigns, or it is in use and must be refused. */
const importSchema: Step = async (client, round) => {
  const { prng, model, context, subject, nextNumber } = round;
  if (model.contents.modeOf(subject) !== 'IMPORT') return client.setMode(subject, 'IMPORT');
  if (prng.chance(0.1)) return client.setMode(subject, 'READONLY');
  const used = prng.chance(0.3) ? anyOf(prng, versionsOfContext(round)) : undefined;
  const highest = model.highestId(context);
  // In ranges, it is an id of this registry or of another cluster. No registry has given those of this cluster's next restore yet.
  const id = used?.id ?? highest + prng.between(1, 3) * (highest < firstRangeId ? 1 : 500);
  const body = bodyOf({ subject, label: `${importLabel} ${nextNumber()}`, fieldType: prng.pick(fieldTypes) });
  return client.register(subject, { ...body, id });
};

const deleteVersion: Step = async (client, { prng, model, subject }) => {
  const target = anyOf(prng, model.contents.versionsOf(subject));
  if (target !== undefined) await client.delete(subject, target.version, target.deleted);
};

const deleteSubject: Step = async (client, { prng, model, subject }) => {
  const isLive = model.contents.liveVersionsOf(subject).length > 0;
  if (isLive && !((await client.delete(subject, undefined, false)) && prng.chance(0.5))) return;
  await client.delete(subject, undefined, true);
};

/** It races with a new schema that refers to this version. */
const deletePart: Step = async (client, { model, context }) => {
  const latest = model.contents.liveVersionsOf(context + partSubject).at(-1);
  if (latest !== undefined) await client.delete(latest.subject, latest.version, false);
};

const changeLevel: Step = (client, { prng, context, subject }) => {
  if (prng.chance(0.7)) return client.setLevel(context, prng.pick(levels));
  return client.setLevel(subject, prng.chance(0.3) ? prng.pick(levels) : undefined);
};

const readId: Step = (client, round) => client.readId(round.context, anyId(round));

const readSubject: Step = async (client, { prng, model, subject }) => {
  const stored = anyOf(prng, model.contents.versionsOf(subject));
  if (stored !== undefined && prng.chance(0.3))
    return client.lookUp(subject, { schema: stored.schema, references: stored.references ?? [] });
  if (prng.chance(0.2)) return client.readLevel(subject);
  return prng.chance(0.5) ? client.readLatest(subject) : client.readVersions(subject, prng.chance(0.7));
};

const produce: Step = (client, round) => {
  const { prng, model } = round;
  const latest = model.contents.versionsOf(checkedSubject).at(-1);
  return client.produce(
    latest !== undefined && prng.chance(0.6) ? latest.id : anyId({ ...round, context: '' }),
  );
};

const weights: readonly (readonly [Step, number])[] = [
  [register, 7],
  [deleteVersion, 2],
  [deleteSubject, 1],
  [deletePart, 1],
  [changeLevel, 3],
  [readId, 3],
  [readSubject, 3],
  [produce, 1],
];

/** Each step is in the list as often as its weight says. */
export const steps: readonly Step[] = weights.flatMap(([step, weight]) =>
  Array.from({ length: weight }, () => step),
);
