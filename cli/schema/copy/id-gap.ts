/**
 * Keeps the target of a copy from giving an id that the source has deleted permanently, because records may still have that id.
 *
 * The API cannot set the next id. But a registry continues after the highest id that it ever had. So the copy imports a placeholder with
 * a higher id, and deletes it permanently. That id is far above those of the source, so no consumer asks for it meanwhile.
 */
import type { SchemaVersionJson } from '../../../common/admin-api/schema-registry.ts';
import { type RegistryClient, RegistryError } from '../../../common/schemas/registry-client.ts';
import type { RegistryReader } from '../listing.ts';
import { contextOf } from '../whole-schemas.ts';
import type { ImportMode } from './import-mode.ts';
import { keyOf, patiently, type RegistrySnapshot } from './snapshot.ts';

const idGap = 10_000;
const placeholderName = 'caudal-copy-id-gap';
const placeholderSchema = '{"type":"record","name":"CaudalCopyIdGap","fields":[]}';

export const isPlaceholder = (subject: string): boolean => subject === contextOf(subject) + placeholderName;

interface GapInput {
  readonly sourceReader: RegistryReader;
  readonly target: RegistrySnapshot;
  readonly client: RegistryClient;
  readonly mode: ImportMode;
}

/** Returns the highest id that the context of a version ever had. Some registries do not tell it. */
async function maxIdOf(
  reader: RegistryReader,
  { id, subject }: SchemaVersionJson,
): Promise<number | undefined> {
  const { maxId } = await patiently(() => reader.schemaById(id, { subject, fetchMaxId: true }));
  return Number.isInteger(maxId) ? maxId : undefined;
}

/** `highest` has the highest id of its context among the versions that both registries have. Rejects with SchemaError. */
export async function leaveIdGap(
  { sourceReader, target, client, mode }: GapInput,
  highest: SchemaVersionJson,
): Promise<undefined> {
  const subject = contextOf(highest.subject) + placeholderName;
  const remove = async (isLive: boolean): Promise<void> => {
    if (isLive) await client.deleteSubject(subject);
    await client.deleteSubject(subject, { permanent: true });
  };
  const leftOver = target.versions.get(keyOf({ subject, version: 1 }));
  if (leftOver !== undefined) await remove(!leftOver.deleted);

  const ofTarget = await maxIdOf(client, highest);
  if (ofTarget === undefined) return;
  const ofSource = await maxIdOf(sourceReader, highest).catch((error: unknown) => {
    // A source may refuse the parameter with any status. A gap is always safe.
    if (error instanceof RegistryError) return undefined;
    throw error;
  });
  const id = (ofSource ?? highest.id) + idGap;
  if (ofTarget >= (ofSource ?? id)) return;
  await mode.enter(subject);
  await client.register(subject, { id, version: 1, schema: placeholderSchema });
  await remove(true);
}
