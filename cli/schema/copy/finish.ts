/** Finds the steps that remain of a move after `caudal schema copy`. It only reads both registries. */
import type { RegistryMode } from '../../../common/admin-api/schema-registry.ts';
import { type RegistryClient, unlessMissing } from '../../../common/schemas/registry-client.ts';
import type { SchemaOptions } from '../connection.ts';
import { contextsOf, ifOffered, inParallel, type RegistryReader } from '../listing.ts';
import { schemaCommandLine } from '../next-commands.ts';
import { contextOf } from '../whole-schemas.ts';
import { patiently, type RegistrySnapshot } from './snapshot.ts';

const isLock = (mode: RegistryMode | undefined): mode is RegistryMode =>
  mode === 'READONLY' || mode === 'READONLY_OVERRIDE';

export interface SourceLock {
  /** The mode of the whole registry. Undefined if the registry has no modes. */
  readonly mode: RegistryMode | undefined;
  /** The contexts that accept schemas although the registry is locked. */
  readonly openContexts: readonly string[];
}

/** Call it before the copy reads the source: a lock that came later does not prove that the copy is complete. */
export async function readSourceLock(source: RegistryReader): Promise<SourceLock> {
  const mode = await ifOffered(patiently(() => source.mode()));
  const openContexts: string[] = [];
  if (mode === 'READONLY')
    for (const context of await patiently(() => contextsOf(source)))
      if (!isLock(await ifOffered(patiently(() => source.mode(context, { defaultToGlobal: true })))))
        openContexts.push(context);
  return { mode, openContexts };
}

interface SubjectModes {
  readonly modes: ReadonlyMap<string, RegistryMode>;
  /** True if the own locks of the subjects cannot be told from the lock of the whole registry. */
  readonly areLocksHidden: boolean;
}

/** A whole registry is locked for the move itself, and some registries report that as the mode of each subject. */
async function subjectModes(source: RegistryReader, snapshot: RegistrySnapshot): Promise<SubjectModes> {
  const modes = new Map<string, RegistryMode>();
  const whole = await ifOffered(patiently(() => source.mode()));
  if (whole === undefined) return { modes, areLocksHidden: false };
  const subjects = [...new Set(snapshot.versions.values().map(({ subject }) => subject))];
  await inParallel(subjects, async (subject) => {
    const mode = await ifOffered(patiently(() => source.mode(subject)));
    if (mode !== undefined) modes.set(subject, mode);
  });
  const inheriting = subjects.filter((subject) => whole === 'READONLY_OVERRIDE' || contextOf(subject) === '');
  const areLocksHidden =
    isLock(whole) && inheriting.length > 0 && inheriting.every((subject) => modes.get(subject) === whole);
  if (areLocksHidden) for (const subject of inheriting) modes.delete(subject);
  return { modes, areLocksHidden };
}

interface FinishInput {
  readonly source: RegistryReader;
  readonly snapshot: RegistrySnapshot;
  readonly lock: SourceLock;
  readonly client: RegistryClient;
  readonly options: SchemaOptions;
  readonly hasConflicts: boolean;
}

export interface MoveFinish {
  /** They end the mode IMPORT, and lock the subjects that the source has locked. */
  readonly commands: readonly string[];
  /** Numbered lines for people. Empty if no command remains. */
  readonly steps: readonly string[];
}

export async function remainingSteps(input: FinishInput): Promise<MoveFinish> {
  const { source, snapshot, lock, client, options, hasConflicts } = input;
  const command = (...words: readonly string[]): string => schemaCommandLine(['mode', ...words], options);
  const commands = (await client.mode()) === 'IMPORT' ? [command('--set', 'READWRITE')] : [];
  for (const context of await contextsOf(client))
    if ((await unlessMissing(client.mode(context))) === 'IMPORT') commands.push(command(context, '--reset'));
  const { modes, areLocksHidden } = await subjectModes(source, snapshot);
  const locks: string[] = [];
  await inParallel(modes, async ([subject, mode]) => {
    if (isLock(mode) && !isLock(await unlessMissing(client.mode(subject))))
      locks.push(command(subject, '--set', mode));
  });
  commands.push(...locks.sort());
  if (commands.length === 0) return { commands, steps: [] };

  const openSubjects = [...modes].flatMap(([subject, mode]) => (isLock(mode) ? [] : [subject]));
  const open = lock.mode === 'READONLY' ? [...lock.openContexts, ...openSubjects.sort()] : [];
  const isStopped = isLock(lock.mode) && open.length === 0;
  const steps: string[][] = [];
  if (!isStopped)
    steps.push([
      'Stop the registrations in the source, for example with its mode READONLY.',
      ...(open.length === 0 ? [] : [`It still accepts schemas in ${open.join(', ')}.`]),
    ]);
  if (!isStopped || hasConflicts)
    steps.push(['Run this copy once more, without --follow. Solve its conflicts.']);
  steps.push(['Run this against the target:', ...commands]);
  if (areLocksHidden)
    steps.push([
      'The source reports its lock for every subject, so their own locks are unknown. Lock each subject that needs it:',
      command('SUBJECT', '--set', 'READONLY'),
    ]);
  steps.push(['Give the clients the address of the target as schema.registry.url.']);
  const lines = steps.flatMap(([first, ...rest], at) => [
    `${at + 1}. ${first}`,
    ...rest.map((line) => `     ${line}`),
  ]);
  return { commands, steps: lines };
}
