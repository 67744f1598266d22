// The lists of subjects, schemas and contexts. They have only what the caller may describe, and a page counts only those items.

import type { SchemaVersionJson } from '../../../../common/admin-api/schema-registry.ts';
import type { RegistryResponse } from '../../../core/registry/api.ts';
import { RegistryRefusal } from '../../../core/registry/refusal.ts';
import { registryLimits } from '../../../core/registry/registry-limits.ts';
import { aliasTarget } from '../../../core/registry/rules/scopes.ts';
import { versionJson } from '../../../core/registry/rules/views.ts';
import {
  isLive,
  type StoredSubject,
  type StoredVersion,
} from '../../../core/registry/state/stored-subject.ts';
import { contextOf, defaultContext, qualified, subjectParts } from '../../../core/registry/subject-names.ts';
import { itemsOfTurn, okResponse, pageOf, pageRange, type ServiceCall } from './service-call.ts';

/** As the beginning of a prefix, this stands for all contexts. */
const anyContext = ':*:';

/** Calls `visit` for the subjects with the prefix, in the order of their names, until it returns `stop`. */
async function forSubjects(
  { state, access, context, timers }: ServiceCall,
  prefix: string,
  visit: (subject: StoredSubject) => 'stop' | undefined,
): Promise<void> {
  const isWildcard = prefix.startsWith(anyContext);
  const wanted = subjectParts(qualified(isWildcard ? prefix.slice(anyContext.length) : prefix, context));
  const spansContexts = isWildcard && context === defaultContext;
  let visited = 0;
  for (const subject of state.sortedSubjects()) {
    if (++visited % itemsOfTurn === 0) await timers.budget.nextSlice();
    const parts = subjectParts(subject.name);
    if (!parts.name.startsWith(wanted.name) || (!spansContexts && parts.context !== wanted.context)) continue;
    if (subject.versions.length > 0 && access.may('Describe', subject.name) && visit(subject) === 'stop')
      return;
  }
}

export async function listSubjects(call: ServiceCall): Promise<RegistryResponse> {
  const { subjectPrefix = anyContext, deleted = false, deletedOnly = false } = call.query;
  const { start, end } = pageRange(call.query);
  const names: string[] = [];
  await forSubjects(call, subjectPrefix, ({ name, latest }) => {
    if (latest === undefined ? deleted || deletedOnly : !deletedOnly) names.push(name);
    return names.length >= end ? 'stop' : undefined;
  });
  return okResponse(names.slice(start));
}

function hasRuleOfType({ schema: { ruleSet } }: StoredVersion, type: string): boolean {
  const { migrationRules = [], domainRules = [], encodingRules = [] } = ruleSet ?? {};
  return [...migrationRules, ...domainRules, ...encodingRules].some((rule) => rule['type'] === type);
}

function withAliases({ state, access }: ServiceCall, page: readonly SchemaVersionJson[]): object[] {
  const aliases = Map.groupBy(
    [...state.configs.keys()].filter(
      (scope) => aliasTarget(state, scope) !== scope && access.may('Describe', scope),
    ),
    (scope) => aliasTarget(state, scope),
  );
  return page.map((json) =>
    aliases.has(json.subject) ? { ...json, aliases: aliases.get(json.subject)!.toSorted() } : json,
  );
}

export async function listSchemas(call: ServiceCall): Promise<RegistryResponse> {
  const { subjectPrefix = '', deleted = false, latestOnly = false, ruleType = '' } = call.query;
  const range = pageRange(call.query);
  const end = Math.min(range.end, range.start + registryLimits.schemasOfPage);
  const page: StoredVersion[] = [];
  let index = 0;
  await forSubjects(call, subjectPrefix, ({ versions }) => {
    const listed = deleted ? versions : versions.filter(isLive);
    for (const version of latestOnly ? listed.slice(-1) : listed) {
      if (ruleType !== '' && !hasRuleOfType(version, ruleType)) continue;
      if (index++ >= range.start) page.push(version);
      if (index >= end) return 'stop';
    }
    return undefined;
  });
  if (page.reduce((sum, { schema }) => sum + schema.characters, 0) > registryLimits.pageCharacters)
    throw new RegistryRefusal(
      'schemaTooLarge',
      `This page has more than ${registryLimits.pageCharacters} characters. Ask for fewer schemas with limit and offset.`,
    );
  const body = page.map(versionJson);
  return okResponse(call.query.aliases === true ? withAliases(call, body) : body);
}

export async function listContexts(call: ServiceCall): Promise<RegistryResponse> {
  const { state, access, query } = call;
  const contexts = new Set([defaultContext]);
  if (access.isAdministrator) {
    for (const context of state.knownContexts()) if (state.hasContext(context)) contexts.add(context);
  } else {
    await forSubjects(
      { ...call, context: defaultContext },
      anyContext,
      ({ name }) => void contexts.add(contextOf(name)),
    );
  }
  const listed = [...contexts].filter((context) => context.startsWith(query.contextPrefix ?? ''));
  return okResponse(pageOf(listed.sort(), query));
}
