/** The routes that read the schema registry. */
import { describeTopicConfigs } from '../../../client/admin/configs.ts';
import type { Cluster } from '../../../client/cluster.ts';
import * as api from '../../api/registry.ts';
import { topicParamsSchema } from '../../api/topics.ts';
import type { Routes } from '../http/routes.ts';
import { describedSubjectsMax, referrersMax } from '../limits.ts';
import { readOnlyReason } from '../options.ts';
import { samplerOf } from '../sampler/sampler.ts';
import { known } from '../topics/lookup.ts';
import { connectionOf, readRegistry } from './access.ts';
import {
  compareVersions,
  describeId,
  describeSubject,
  describeVersion,
  listSubjects,
  subjectsOfTopic,
} from './reads.ts';

async function validationOf(cluster: Cluster, topic: string): Promise<api.TopicValidation | undefined> {
  const entries = (await describeTopicConfigs(cluster, [topic])).get(topic);
  if (entries === undefined) return undefined;
  const valueOf = (key: string): string | undefined =>
    entries
      .find(({ name }) => name === key)
      ?.value?.trim()
      .toLowerCase();
  return {
    checksKeyIds: valueOf('confluent.key.schema.validation') === 'true',
    checksValueIds: valueOf('confluent.value.schema.validation') === 'true',
    content: valueOf('caudal.schema.content') ?? 'off',
  };
}

export function registryRoutes(routes: Routes): void {
  routes.json('GET /registry', {
    operationId: 'getRegistry',
    summary: 'Identify the schema registry',
    writes: false,
    response: api.registrySummarySchema,
    async handle({ identity }) {
      const connection = await connectionOf(identity);
      if (connection === undefined) return { hasRegistry: false };
      const reason = readOnlyReason(routes.options) ?? connection.readOnlyReason;
      return { hasRegistry: true, url: connection.client.url, ...known({ readOnlyReason: reason }) };
    },
  });
  routes.json('GET /registry/subjects', {
    operationId: 'listRegistrySubjects',
    summary: 'List the subjects of all contexts, also the soft-deleted ones',
    description: `With more than ${describedSubjectsMax} subjects, the list has no types and versions.`,
    writes: false,
    response: api.registrySubjectsSchema,
    handle: ({ identity }) => readRegistry(identity, listSubjects),
  });
  routes.json('GET /registry/schemas/:id/subjects', {
    operationId: 'getSchemaById',
    summary: 'Get a schema by its id, with the subjects that have it',
    writes: false,
    params: api.schemaIdParamsSchema,
    query: api.schemaIdQuerySchema,
    response: api.identifiedSchema,
    handle: ({ identity, params, query }) =>
      readRegistry(identity, (client) => describeId(client, params.id, query.subject)),
  });
  routes.json('GET /topics/:topic/schemas', {
    operationId: 'getTopicSchemas',
    summary: 'List the subjects of a topic, and tell whether it validates records',
    writes: false,
    params: topicParamsSchema,
    response: api.topicSchemasSchema,
    async handle({ identity, cluster, params: { topic } }) {
      // This rejects if the topic does not exist, or is forbidden.
      await cluster.route(topic);
      const hasRegistry = (await connectionOf(identity)) !== undefined;
      return {
        subjects: hasRegistry ? await readRegistry(identity, (client) => subjectsOfTopic(client, topic)) : [],
        ...known({ validation: await validationOf(cluster, topic) }),
      };
    },
  });
}

export function subjectRoutes(routes: Routes): void {
  routes.json('GET /registry/subjects/:subject', {
    operationId: 'describeSubject',
    summary: 'List the versions of a subject, with its level and mode',
    writes: false,
    params: api.subjectParamsSchema,
    response: api.subjectDetailSchema,
    handle: ({ identity, params }) =>
      readRegistry(identity, (client) => describeSubject(client, params.subject)),
  });
  routes.json('GET /registry/subjects/:subject/versions/:version', {
    operationId: 'getSubjectVersion',
    summary: 'Get a version, with its references and its topics',
    description: `It lists at most ${referrersMax} schemas that refer to the version.`,
    writes: false,
    params: api.versionParamsSchema,
    response: api.subjectVersionSchema,
    async handle({ identity, params: { subject, version } }) {
      const { topics } = await samplerOf(identity).snapshot();
      return readRegistry(identity, (client) =>
        describeVersion(client, { subject, version: Number(version) }, topics),
      );
    },
  });
  routes.json('GET /registry/subjects/:subject/difference', {
    operationId: 'compareSubjectVersions',
    summary: 'Compare two versions by lines',
    writes: false,
    params: api.subjectParamsSchema,
    query: api.versionPairSchema,
    response: api.versionDifferenceSchema,
    handle: ({ identity, params, query }) =>
      readRegistry(identity, (client) => compareVersions(client, params.subject, query)),
  });
}
