// The lists of subjects, schemas and contexts. They have only what the caller may describe, and a page counts only those items.

import type { SchemaVersionJson } from '../../../../common/admin-api/schema-registry.ts';
import type { RegistryResponse } from '../rules/api.ts';
import { RegistryRefusal } from '../rules/refusal.ts';
import { registryLimits } from '../rules/registry-limits.ts';
import { aliasTarget } from '../rules/api/scopes.ts';
import { versionJson } from '../rules/api/response-json.ts';
import { isLive, type StoredSubject, type StoredVersion } from '../rules/state/stored-subject.ts';
import { contextOf, defaultContext, qualified, subjectParts } from '../rules/subject-names.ts';
import { itemsOfTurn, okResponse, pageOf, pageRange, type ServiceCall } from './service-call.ts';

/** As the beginning of a prefix, this stands for all contexts. */
const anyContext = ':*:';

function matcherOf(prefix: string, context: string): (subject: string) => boolean {
  const isWildcard = prefix.startsWith(anyContext);
  const wanted = subjectParts(qualified(isWildcard ? prefix.slice(anyContext.length) : prefix, context));
  const spansContexts = isWildcard && context === defaultContext;
  return (subject) => {
    const parts = subjectParts(subject);
    return parts.name.startsWith(wanted.name) && (spansContexts || parts.context === wanted.context);
  };
}

/** Calls `visit` for the matching subjects, in the order of their names, until it returns `stop`. */
async function forSubjects(
  { state, access, timers }: ServiceCall,
  matches: (subject: string) => boolean,
  visit: (subject: StoredSubject) => 'stop' | undefined,
): Promise<void> {
  let visited = 0;
  for (const subject of state.sortedSubjects()) {
    if (++visited % itemsOfTurn === 0) await timers.budget.nextSlice();
    if (!matches(subject.name)) continue;
    if (subject.versions.length > 0 && access.may('Describe', subject.name) && visit(subject) === 'stop')
      return;
  }
}

export async function listSubjects(call: ServiceCall): Promise<RegistryResponse> {
  const { subjectPrefix = anyContext, deleted = false, deletedOnly = false } = call.query;
  const { start, end } = pageRange(call.query);
  const names: string[] = [];
  await forSubjects(call, matcherOf(subjectPrefix, call.context), ({ name, latest }) => {
    if (latest === undefined ? deleted || deletedOnly : !deletedOnly) names.push(name);
    return names.length >= end ? 'stop' : undefined;
  });
  return okResponse(names.slice(start));
}

function hasRuleOfType({ schema: { ruleSet } }: StoredVersion, type: string): boolean {
  const { migrationRules = [], domainRules = [], encodingRules = [] } = ruleSet ?? {};
  return [...migrationRules, ...domainRules, ...encodingRules].some((rule) => rule['type'] === type);
}

function aliasesBySubject({ state, access }: ServiceCall): Map<string, string[]> {
  return Map.groupBy(
    [...state.configs.keys()].filter(
      (scope) => aliasTarget(state, scope) !== scope && access.may('Describe', scope),
    ),
    (scope) => aliasTarget(state, scope),
  );
}

function checkNoAssociations({ query }: ServiceCall): void {
  for (const name of ['resourceType', 'associationType', 'lifecycle'] as const)
    if ((query[name] ?? '') !== '')
      throw new RegistryRefusal(
        'badRequest',
        `The parameter ${name} is not supported, because this registry has no associations. Remove it.`,
      );
}

export async function listSchemas(call: ServiceCall): Promise<RegistryResponse> {
  const { subjectPrefix = '', deleted = false, latestOnly = false, ruleType = '' } = call.query;
  checkNoAssociations(call);
  const aliases = call.query.aliases === true ? aliasesBySubject(call) : undefined;
  const hasPrefix = matcherOf(subjectPrefix, call.context);
  const matches = (subject: string): boolean =>
    hasPrefix(subject) || aliases?.get(subject)?.some(hasPrefix) === true;
  const range = pageRange(call.query);
  const end = Math.min(range.end, range.start + registryLimits.schemasOfPage);
  const page: StoredVersion[] = [];
  let index = 0;
  await forSubjects(call, matches, ({ versions }) => {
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
  const withAliases = (json: SchemaVersionJson): SchemaVersionJson => {
    const names = aliases?.get(json.subject);
    return names === undefined ? json : { ...json, aliases: names.toSorted() };
  };
  return okResponse(page.map(versionJson).map(withAliases));
}

export async function listContexts(call: ServiceCall): Promise<RegistryResponse> {
  const { state, access, query } = call;
  const contexts = new Set([defaultContext]);
  if (access.isAdministrator) {
    for (const context of state.knownContexts()) if (state.hasContext(context)) contexts.add(context);
  } else {
    await forSubjects(
      call,
      () => true,
      ({ name }) => void contexts.add(contextOf(name)),
    );
  }
  const listed = [...contexts].filter((context) => context.startsWith(query.contextPrefix ?? ''));
  return okResponse(pageOf(listed.sort(), query));
}
