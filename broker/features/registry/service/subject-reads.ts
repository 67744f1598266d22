// Reads of one subject: its versions, lookups and checks of compatibility, and its config and mode.

import type { RegistryResponse, RequestOf } from '../rules/api.ts';
import { checkedProposal, checkedVersion, latestVersion } from '../rules/bodies.ts';
import { propertyOf } from '../rules/contracts.ts';
import { quoted, RegistryRefusal } from '../rules/refusal.ts';
import { isInSameGroup, versionsToCompare } from '../rules/api/proposals.ts';
import { configInScope, modeInScope, ownConfig, ownMode } from '../rules/api/scopes.ts';
import {
  findVersion,
  mayStandFor,
  namesakesOf,
  selectSubject,
  selectVersion,
  versionNotFound,
} from '../rules/api/selection.ts';
import { versionJson } from '../rules/api/response-json.ts';
import { isLive, type StoredSubject, type StoredVersion } from '../rules/state/stored-subject.ts';
import { isContextScope, qualified } from '../rules/subject-names.ts';
import { proposalOf, ProposedSchema } from './proposed-schema.ts';
import { shownSchema } from './schema-reads.ts';
import { filterInTurns, mayReadOneOf, okResponse, pageOf, type ServiceCall } from './service-call.ts';

const describedSubject = ({ state, access, context }: ServiceCall, subject: string): string =>
  access.target(state, 'Describe', qualified(subject, context));

/** As in Confluent, subjects of the same name in other contexts answer for the default one. They have the same rights. */
const otherSubjects = ({ state, query }: ServiceCall, name: string): StoredSubject[] =>
  query.searchesContexts === true ? namesakesOf(state, name) : [];

function searchVersion(
  call: ServiceCall,
  name: string,
  version: number,
  withDeleted: boolean,
): StoredVersion {
  const { state } = call;
  if (findVersion(state.subject(name), version, withDeleted) === undefined)
    for (const subject of otherSubjects(call, name)) {
      const found = findVersion(subject, version, withDeleted);
      if (found !== undefined && mayStandFor(state, name, found)) return found;
    }
  return selectVersion(state, name, version, withDeleted);
}

export async function versionOfPath(
  call: ServiceCall,
  path: { subject: string; version: string },
): Promise<StoredVersion> {
  const { state, access, query } = call;
  const version = checkedVersion(path.version);
  const name = qualified(path.subject, call.context);
  const withDeleted = query.deleted === true;
  // Without a right on this subject, a consumer may still read a version to which one of its own schemas refers.
  if (version !== latestVersion && !access.may('Describe', name)) {
    const referenced = findVersion(state.subject(name), version, withDeleted);
    if (referenced !== undefined && (await mayReadOneOf(call, [referenced]))) return referenced;
  }
  return searchVersion(call, access.target(state, 'Describe', name), version, withDeleted);
}

export async function getVersion(call: ServiceCall, version: StoredVersion): Promise<RegistryResponse> {
  return okResponse(await shownSchema(call, version.schema, versionJson(version)));
}

export function listVersions(call: ServiceCall, subject: string): RegistryResponse {
  const { deleted = false, deletedOnly = false, deletedAsNegative = false } = call.query;
  const { versions } = selectSubject(call.state, describedSubject(call, subject), deleted || deletedOnly);
  if (deletedAsNegative)
    return okResponse(pageOf(versions, call.query).map((one) => (isLive(one) ? one.version : -one.version)));
  const listed = versions.filter((version) => (isLive(version) ? !deletedOnly : deleted || deletedOnly));
  return okResponse(pageOf(listed, call.query).map(({ version }) => version));
}

export async function listReferrers(
  call: ServiceCall,
  request: RequestOf<'listReferrers'>,
): Promise<RegistryResponse> {
  const { state, access, query, timers } = call;
  const target = searchVersion(
    call,
    describedSubject(call, request.subject),
    checkedVersion(request.version),
    true,
  );
  const visible = await filterInTurns(
    timers,
    state.referrers(target),
    (referrer) =>
      (query.deleted === true || isLive(referrer)) && access.may('Describe', referrer.subject.name),
  );
  const ids = new Set(visible.map(({ schema }) => schema.id));
  return okResponse(
    pageOf(
      [...ids].sort((one, other) => one - other),
      query,
    ),
  );
}

export function getLatestWithMetadata(call: ServiceCall, name: string): Promise<RegistryResponse> {
  const { key: keys = [], value: values = [], deleted = false } = call.query;
  const subject = selectSubject(call.state, describedSubject(call, name), deleted);
  const found = subject.versions.findLast(
    (version) =>
      (deleted || isLive(version)) &&
      keys.every((key, index) => propertyOf(version.schema.metadata, key) === (values[index] ?? '')),
  );
  if (found !== undefined) return getVersion(call, found);
  throw new RegistryRefusal(
    'schemaNotFound',
    `Schema not found: no version of ${quoted(name)} has these properties.`,
  );
}

async function versionWithSchema(
  call: ServiceCall,
  name: string,
  body: unknown,
): Promise<StoredVersion | undefined> {
  if (checkedProposal(body).text.trim() === '') return undefined;
  const proposal = await proposalOf(call, name, body);
  // Only in a registration does -1 ask for the latest version.
  const version = proposal.version === latestVersion ? undefined : proposal.version;
  const proposed = new ProposedSchema(call, name, { ...proposal, version });
  return proposed.find({ withDeleted: call.query.deleted === true, anyContract: true });
}

export async function lookUp(call: ServiceCall, request: RequestOf<'lookUp'>): Promise<RegistryResponse> {
  const { state } = call;
  const withDeleted = call.query.deleted === true;
  const name = describedSubject(call, request.subject);
  if (findVersion(state.subject(name), latestVersion, withDeleted) !== undefined) {
    const found = await versionWithSchema(call, name, request.body);
    if (found !== undefined) return getVersion(call, found);
  }
  for (const subject of otherSubjects(call, name)) {
    const found = await versionWithSchema(call, subject.name, request.body).catch((error: unknown) => {
      // That context may lack the references of the schema.
      if (error instanceof RegistryRefusal && error.response.status < 500) return undefined;
      throw error;
    });
    if (found !== undefined && mayStandFor(state, name, found)) return getVersion(call, found);
  }
  selectSubject(state, name, withDeleted);
  throw new RegistryRefusal(
    'schemaNotFound',
    `Schema not found in the subject ${quoted(name)}. Register it, or add normalize=true if only its order differs.`,
  );
}

function versionsOfCheck(
  call: ServiceCall,
  name: string,
  proposed: ProposedSchema,
  version: number | undefined,
): StoredVersion[] {
  const subject = call.state.subject(name);
  const { config, completed } = proposed;
  if (version === undefined) return versionsToCompare(subject, config, completed);
  const found = findVersion(subject, version, false);
  // Every schema may be the first one of a subject.
  if (found === undefined && version !== latestVersion) throw versionNotFound(name, version);
  return found !== undefined && isInSameGroup(config, completed, found.schema) ? [found] : [];
}

export async function checkCompatibility(
  call: ServiceCall,
  request: RequestOf<'checkCompatibility'>,
): Promise<RegistryResponse> {
  const version = request.version === undefined ? undefined : checkedVersion(request.version);
  const name = describedSubject(call, request.subject);
  const proposed = new ProposedSchema(call, name, await proposalOf(call, name, request.body));
  const messages = await proposed.problems(versionsOfCheck(call, name, proposed, version));
  return okResponse({
    is_compatible: messages.length === 0,
    ...(call.query.verbose === true && { messages }),
  });
}

/** Every user may read the settings of a context, because they apply to that user's subjects. */
function readableScope({ access, context }: ServiceCall, subject: string | undefined): string {
  const scope = qualified(subject ?? '', context);
  if (!isContextScope(scope) && !access.may('AlterConfigs', scope)) access.require('Describe', scope);
  return scope;
}

export function getConfig(call: ServiceCall, subject: string | undefined): RegistryResponse {
  const scope = readableScope(call, subject);
  const inherits = call.query.defaultToGlobal === true || (subject === undefined && scope !== '');
  return okResponse(inherits ? configInScope(call.state, scope) : ownConfig(call.state, scope));
}

export function getMode(call: ServiceCall, subject: string | undefined): RegistryResponse {
  const scope = readableScope(call, subject);
  const inherits = call.query.defaultToGlobal === true || (subject === undefined && scope !== '');
  return okResponse({ mode: inherits ? modeInScope(call.state, scope) : ownMode(call.state, scope) });
}
