/** Collects what the pages show about subjects and schemas. It uses only Confluent's API, so any registry can answer. */
import type { SchemaJson, SchemaVersionJson } from '../../../common/admin-api/schema-registry.ts';
import { type RegistryClient, unlessMissing } from '../../../common/schemas/registry-client.ts';
import { lineDifference, readableText } from '../../../common/schemas/schema-difference.ts';
import type * as api from '../../api/registry.ts';
import { describedSubjectsMax, referrersMax, topicSubjectsDescribedMax } from '../limits.ts';
import { known } from '../topics/lookup.ts';
import { ifOffered } from './access.ts';
import { contextPrefixOf, inContextOf, topicNamedBy } from './subject-names.ts';

const rowOf = (name: string, latest: SchemaVersionJson | undefined): api.SubjectRow => ({
  name,
  isDeleted: false,
  ...(latest && { type: latest.schemaType ?? 'AVRO', version: latest.version }),
});

export async function listSubjects(client: RegistryClient): Promise<api.RegistrySubjects> {
  const [live, all, config, mode] = await Promise.all([
    client.subjects(),
    ifOffered(client.subjects({ deleted: true })),
    ifOffered(client.config()),
    ifOffered(client.mode()),
  ]);
  // The registry sends the text of each schema too, so a long list has only names.
  const latest =
    live.length > describedSubjectsMax
      ? undefined
      : await ifOffered(client.schemas({ latestOnly: true, subjectPrefix: ':*:' }));
  const latestOf = new Map(latest?.map((one) => [one.subject, one]));
  const liveNames = new Set(live);
  const subjects = [...liveNames.union(new Set(all))]
    .sort()
    .map((name) => (liveNames.has(name) ? rowOf(name, latestOf.get(name)) : { name, isDeleted: true }));
  return { subjects, ...known({ level: config?.compatibilityLevel, mode }) };
}

export async function subjectsOfTopic(client: RegistryClient, topic: string): Promise<api.SubjectRow[]> {
  const names = (await client.subjects()).filter((name) => topicNamedBy(name) === topic).sort();
  return Promise.all(
    names.map(async (name, at) =>
      rowOf(
        name,
        at < topicSubjectsDescribedMax ? await ifOffered(client.version(name, 'latest')) : undefined,
      ),
    ),
  );
}

export async function describeSubject(client: RegistryClient, subject: string): Promise<api.SubjectDetail> {
  const [all, live, own, applied, mode] = await Promise.all([
    client.versions(subject, { deleted: true }),
    unlessMissing(client.versions(subject)),
    ifOffered(client.config(subject)),
    ifOffered(client.config(subject, { defaultToGlobal: true })),
    ifOffered(client.mode(subject, { defaultToGlobal: true })),
  ]);
  const liveVersions = new Set(live);
  const level = applied?.compatibilityLevel ?? (await ifOffered(client.config()))?.compatibilityLevel;
  return {
    versions: all
      .sort((left, right) => left - right)
      .map((version) => ({ version, isDeleted: !liveVersions.has(version) })),
    hasOwnLevel: own?.compatibilityLevel !== undefined,
    ...known({ level, mode }),
  };
}

function textOf(
  { schemaType: type = 'AVRO', schema, references = [] }: SchemaJson,
  owner: string,
): api.SchemaText {
  return {
    type,
    text: readableText(type, schema),
    references: references.map(({ name, subject, version }) => ({
      name,
      subject: inContextOf(owner, subject),
      version,
    })),
  };
}

/** `topics` has the topics that the caller may see. */
export async function describeVersion(
  client: RegistryClient,
  { subject, version }: api.VersionPlace,
  topics: Pick<ReadonlySet<string>, 'has'>,
): Promise<api.SubjectVersionDetail> {
  const found = await client.version(subject, version, { deleted: true });
  const context = { subject: contextPrefixOf(subject) || undefined };
  const placesOf = async (id: number): Promise<api.VersionPlace[]> =>
    (await ifOffered(client.versionsOfId(id, context))) ?? [];
  const referrerIds = (await ifOffered(client.referencedBy(subject, version))) ?? [];
  const listed = await Promise.all(referrerIds.slice(0, referrersMax).map(placesOf));
  const referrers = listed.flat();
  const users = new Set([found, ...(await placesOf(found.id)), ...referrers].map((one) => one.subject));
  return {
    ...textOf(found, subject),
    version: found.version,
    id: found.id,
    ...known({ registeredMs: Number.isInteger(found.ts) ? found.ts : undefined }),
    referrers,
    omittedReferrers: referrerIds.length - listed.filter((places) => places.length > 0).length,
    topics: [...users].flatMap((user) => {
      const topic = topicNamedBy(user);
      return topic !== undefined && topics.has(topic) ? [{ topic, subject: user }] : [];
    }),
  };
}

/** Finds the schema as the decoder of records does: first in the context of `subject`, and then without it. */
export async function describeId(
  client: RegistryClient,
  id: string,
  subject: string | undefined,
): Promise<api.IdentifiedSchema> {
  if (id.includes('-')) return { ...textOf(await client.schemaByGuid(id), ''), versions: [] };
  const inSubject = await unlessMissing(client.schemaById(Number(id), { subject }));
  const found = inSubject ?? (await client.schemaById(Number(id)));
  const versionsIn = async (scope: string | undefined): Promise<api.VersionPlace[]> =>
    (await ifOffered(client.versionsOfId(Number(id), { subject: scope, deleted: true }))) ?? [];
  // A query with a subject lists only that subject. So its answer only tells the context, which is then listed.
  const scope = inSubject && subject;
  const owner = scope === undefined ? '' : ((await versionsIn(scope))[0]?.subject ?? scope);
  const versions = await versionsIn(contextPrefixOf(owner) || undefined);
  return { ...textOf(found, versions[0]?.subject ?? owner), versions };
}

export async function compareVersions(
  client: RegistryClient,
  subject: string,
  { from, to }: api.VersionPair,
): Promise<api.VersionDifference> {
  const load = async (version: number): Promise<api.SchemaText> =>
    textOf(await client.version(subject, version, { deleted: true }), subject);
  const [older, newer] = await Promise.all([load(from), load(to)]);
  const referenceLines = ({ references }: api.SchemaText): string =>
    references.map((one) => `${one.name}: ${one.subject}, version ${one.version}`).join('\n');
  return {
    lines: lineDifference(older.text, newer.text),
    references: lineDifference(referenceLines(older), referenceLines(newer)).filter(
      ({ text }) => text !== '',
    ),
  };
}
