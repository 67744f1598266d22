/** Checks and registers a new schema. The registry gives the verdict, so the check and the registration cannot disagree. */
import type { SchemaRequestJson } from '../../../common/admin-api/schema-registry.ts';
import {
  type RegistryClient,
  RegistryError,
  unlessMissing,
} from '../../../common/schemas/registry-client.ts';
import type { DraftVerdict, SavedSchema, SchemaDraft, SchemaProblem } from '../../api/registry.ts';
import { known } from '../topics/lookup.ts';
import { ifOffered } from './access.ts';

const requestOf = ({ type, text, references = [] }: SchemaDraft): SchemaRequestJson => ({
  schemaType: type,
  schema: text,
  references,
});

/** Caudal's registry writes `RULE at FIELD (version 1, backward): Problem. Remedy.` */
const messageForm = /^([A-Z_]+)(?: at (.*?))? \(version (\d+)(?:, \w+)?\): (.*)$/s;

/** A message of another form stays whole. */
export function problemIn(message: string): SchemaProblem {
  const [, rule, field, version, sentences] = messageForm.exec(message) ?? [];
  if (sentences === undefined) return { problem: message };
  const end = sentences.search(/(?<=\.) [A-Z]/);
  return {
    problem: end < 0 ? sentences : sentences.slice(0, end),
    version: Number(version),
    ...known({ rule, field, remedy: end < 0 ? undefined : sentences.slice(end + 1) }),
  };
}

export async function checkDraft(
  client: RegistryClient,
  subject: string,
  draft: SchemaDraft,
): Promise<DraftVerdict> {
  const request = requestOf(draft);
  const existing = await ifOffered(client.lookUp(subject, request));
  if (existing !== undefined) return { verdict: 'registered', version: existing.version, problems: [] };
  try {
    // Some registries answer 404 for a new subject, which accepts any schema.
    const answer = await unlessMissing(client.compatibility(subject, request));
    if (answer === undefined || answer.is_compatible) return { verdict: 'compatible', problems: [] };
    return { verdict: 'incompatible', problems: (answer.messages ?? []).map(problemIn) };
  } catch (error) {
    if (error instanceof RegistryError && error.kind === 'invalid')
      return { verdict: 'invalid', problems: [{ problem: error.message }] };
    throw error;
  }
}

export async function saveDraft(
  client: RegistryClient,
  subject: string,
  draft: SchemaDraft,
): Promise<SavedSchema> {
  const request = requestOf(draft);
  const { id, version } = await client.register(subject, request);
  // Older registries return only the id.
  return {
    id,
    ...known({ version: version ?? (await ifOffered(client.lookUp(subject, request)))?.version }),
  };
}
