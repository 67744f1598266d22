// The writes of the registry, on its leader: checks the caller's rights and the schemas, and then asks for a decision.

import type { RegisteredJson } from '../../../../common/admin-api/schema-registry.ts';
import { assert } from '../../../../common/base/assert.ts';
import type { RegistryRequest, RegistryResponse, RequestOf } from '../rules/api.ts';
import { checkedConfigUpdate, checkedMode, checkedVersion } from '../rules/bodies.ts';
import type { ChangeOutcome, NewVersion, RegistryChange } from '../rules/changes.ts';
import { quoted, RegistryRefusal } from '../rules/refusal.ts';
import {
  checkNoTagChanges,
  mayHaveTags,
  missingTagRefusal,
  propagatesTags,
  tagsOf,
} from '../rules/api/inline-tags.ts';
import { givenContent, hasSameReferences, versionsToCompare } from '../rules/api/proposals.ts';
import { withReferrers } from '../rules/api/references.ts';
import { checkedStateOf, checkModeAccepts } from '../rules/api/registration.ts';
import { aliasesOf, modeInScope } from '../rules/api/scopes.ts';
import { selectSubject, selectVersion } from '../rules/api/selection.ts';
import { registeredJson } from '../rules/api/response-json.ts';
import { emptyPartsOf, type SchemaContent } from '../rules/schema-content.ts';
import type { StoredVersion } from '../rules/state/stored-subject.ts';
import {
  checkedContext,
  checkSubjectName,
  contextOf,
  isContextScope,
  qualified,
} from '../rules/subject-names.ts';
import type { CallerAccess } from './caller-access.ts';
import { proposalOf, ProposedSchema } from './proposed-schema.ts';
import { isDescriptor } from './schema-texts.ts';
import { filterInTurns, okResponse, unavailableRefusal, type ServiceCall } from './service-call.ts';
import type { RegistryLog, SchemaUse } from './service-ports.ts';
import { WriteQueues } from './write-queues.ts';

/** Writers of the same subject wait in its queue. So only a change of a wider config or of a reference makes the checks run again. */
const attemptsMax = 8;

/** An import keeps its text, so its GUID stays the same. Only a Protobuf descriptor in base64 is stored as the text of a file. */
async function importedContent(
  call: ServiceCall,
  subject: string,
  proposed: ProposedSchema,
  id: number,
): Promise<SchemaContent> {
  const given = givenContent(proposed.proposal);
  const known = call.state.schema(contextOf(subject), id);
  if (known?.text === given.text || (await proposed.isUnreadableImport())) return given;
  const { canonical, normalized } = await proposed.forms();
  if (known !== undefined && hasSameReferences(known, given, known.context)) {
    const forms = await call.texts.storedForms(call.state, known);
    if (forms !== undefined && (forms.canonical ?? known.text) === canonical)
      return { ...given, text: known.text, references: known.references };
  }
  if (call.query.normalize === true) return { ...given, text: normalized };
  return isDescriptor(given) ? { ...given, text: canonical } : given;
}

function importedParts({ query }: ServiceCall, proposal: SchemaContent): NonNullable<NewVersion['imported']> {
  const guid = query.guid?.toLowerCase();
  if (guid !== undefined && !/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(guid))
    throw new RegistryRefusal('badRequest', 'The parameter guid must be a UUID.');
  return { guid, emptyParts: emptyPartsOf(proposal) };
}

/** The subjects of a context that have their own mode. The refusal names none, because the caller may have no right to know them. */
async function subjectsWithModes({ state, access, timers }: ServiceCall, scope: string): Promise<string[]> {
  if (!isContextScope(scope)) return [];
  const isInside = (subject: string): boolean => subject !== scope && contextOf(subject) === contextOf(scope);
  const subjects = await filterInTurns(timers, state.modes.keys(), isInside);
  const denied = await filterInTurns(timers, subjects, (subject) => !access.may('AlterConfigs', subject), 1);
  if (denied.length === 0) return subjects;
  throw access.refusal('AlterConfigs on the topic of each subject of this context that has its own mode');
}

/** `propagateSchemaTags` asks to copy the tags of the latest version, which this registry cannot do. So the schema must have them all. */
async function checkTagsOfLatest(
  { timers }: ServiceCall,
  proposed: ProposedSchema,
  known: SchemaContent | undefined,
  latest: SchemaContent,
): Promise<void> {
  if (known?.text === latest.text || !mayHaveTags(latest)) return;
  const content = known ?? (await proposed.content());
  const places = new Map<string, number>();
  const present = new Set(await filterInTurns(timers, tagsOf(content, places), (tag) => tag !== ''));
  const isMissing = (tag: string): boolean => tag !== '' && !present.has(tag);
  const missing = await filterInTurns(timers, tagsOf(latest, places), isMissing, 1);
  if (missing.length > 0) throw missingTagRefusal();
}

/** Needs no state, so it runs before a write is forwarded or creates the topic. */
export function checkRightToWrite(access: CallerAccess, request: RegistryRequest, context: string): void {
  const scope = qualified('subject' in request ? (request.subject ?? '') : '', context);
  const { operation } = request;
  if (operation === 'register') access.require('Write', scope);
  else if (operation === 'deleteSubject' || operation === 'deleteVersion') access.require('Delete', scope);
  else if (operation === 'deleteContext' || isContextScope(scope)) access.requireAdministrator();
  else if (operation === 'setMode' && checkedMode(request.body) === 'IMPORT') access.requireAdministrator();
  else access.require('AlterConfigs', scope);
}

export class RegistryWrites {
  readonly #log: RegistryLog;
  readonly #use: SchemaUse;
  readonly #queues = new WriteQueues();

  constructor(log: RegistryLog, use: SchemaUse) {
    this.#log = log;
    this.#use = use;
  }

  async #decide(change: RegistryChange): Promise<ChangeOutcome> {
    const outcome = await this.#log.decide(change);
    if (outcome.kind === 'unavailable') throw unavailableRefusal(outcome);
    return outcome;
  }

  /** Repeats the command while its outcome is `partial`, because a large deletion needs several batches. */
  async #change(change: Exclude<RegistryChange, NewVersion>): Promise<RegistryResponse> {
    let first: RegistryResponse | undefined;
    for (;;) {
      const outcome = await this.#decide(change);
      assert(outcome.kind !== 'outdated', 'only a new version has checks');
      if (outcome.response.status >= 400) return outcome.response;
      // The first response lists all deleted versions.
      first ??= outcome.response;
      if (outcome.kind === 'answered') return first;
    }
  }

  /** The broker may have replaced its state while a write waited. */
  #current(call: ServiceCall): ServiceCall {
    return { ...call, state: this.#log.localState() ?? call.state };
  }

  register(call: ServiceCall, request: RequestOf<'register'>): Promise<RegistryResponse> {
    const subject = call.access.target(call.state, 'Write', qualified(request.subject, call.context));
    checkSubjectName(subject);
    return this.#queues.run(subject, async () => {
      for (let attempt = 0; attempt < attemptsMax; attempt++) {
        const response = await this.#tryToRegister(this.#current(call), subject, request.body);
        if (response !== undefined) return response;
      }
      throw new RegistryRefusal(
        'timeout',
        'The config or the references changed during each check of the schema. Try again.',
      );
    });
  }

  /** Returns undefined if the state has changed during the checks. */
  async #tryToRegister(
    call: ServiceCall,
    subject: string,
    body: unknown,
  ): Promise<RegistryResponse | undefined> {
    const { state, access, texts } = call;
    const proposal = await proposalOf(call, subject, body);
    const proposed = new ProposedSchema(call, subject, proposal);
    const { config } = proposed;
    const isImporting = modeInScope(state, subject) === 'IMPORT';
    // Only an import has an id. Outside of the mode IMPORT, some clients send 0 for no id.
    const id = proposal.id === 0 && !isImporting ? undefined : proposal.id;
    const checked = checkedStateOf(state, subject, id === undefined ? proposed.completed : proposal);
    const compared =
      id === undefined ? versionsToCompare(state.subject(subject), config, proposed.completed) : [];
    const version = proposal.version !== undefined && proposal.version > 0 ? proposal.version : undefined;

    // A known schema needs no write. So producers that register their schema keep working in every mode.
    const latest = state.subject(subject)?.latest?.schema;
    const known = await proposed.find({ withDeleted: false, anyContract: false });
    checkNoTagChanges(body);
    if (propagatesTags(body) && !isImporting && latest !== undefined)
      await checkTagsOfLatest(call, proposed, known?.schema, latest);
    if (known !== undefined && (id === undefined || id === known.schema.id))
      return okResponse({
        ...registeredJson(known),
        schema: await texts.formatted(state, known.schema, call.query.format),
      });

    checkModeAccepts(state, subject, id);
    if (id !== undefined) access.requireAdministrator();
    for (const reference of proposal.references)
      access.require('Describe', qualified(reference.subject, contextOf(subject)));
    const problems = id === undefined ? await proposed.problems(compared) : [];
    if (problems.length > 0)
      throw new RegistryRefusal(
        'incompatibleSchema',
        `The schema is incompatible with an earlier schema of the subject ${quoted(subject)}, whose level is ${config.compatibilityLevel}. ${problems.join(' ')}`,
      );
    const content =
      id === undefined ? await proposed.content() : await importedContent(call, subject, proposed, id);
    const numbers = compared.map((one) => one.version);
    const outcome = await this.#decide({
      kind: 'register',
      subject,
      content,
      id,
      version,
      ...(id !== undefined && { imported: importedParts(call, proposal) }),
      checked,
      compared: numbers,
      client: call.access.client,
    });
    if (outcome.kind === 'outdated') return undefined;
    const { response } = outcome;
    if (response.status !== 200) return response;
    const stored = state.schema(contextOf(subject), (response.body as RegisteredJson).id);
    if (stored?.text !== content.text) return response;
    if (id === undefined) texts.noteRegistered(stored, await proposed.forms());
    return okResponse({
      ...(response.body as object),
      schema: await texts.formatted(state, stored, call.query.format),
    });
  }

  /**
   * Records of a topic also need the schemas that its schemas refer to, and its subject may be an alias. Live versions are checked too,
   * so that a client learns of the obstacle before it makes the soft deletion.
   */
  async #checkUnused(
    { state, access, timers }: ServiceCall,
    versions: readonly StoredVersion[],
  ): Promise<void> {
    const subjects = new Set<string>();
    for (const { subject } of withReferrers(state, versions)) subjects.add(subject.name);
    for (const [index, subject] of [...subjects, ...aliasesOf(state, subjects)].entries()) {
      // Each question reads the configs of all topics.
      if (index > 0) await timers.budget.nextSlice();
      const topic = await this.#use.protectingTopic(subject);
      if (topic === undefined) continue;
      throw new RegistryRefusal(
        'operationNotPermitted',
        `${access.mayDescribeTopic(topic) ? `The topic ${quoted(topic)}` : 'A topic'} validates schemas, and has records that may need this one. ` +
          'Delete the schema only softly, or first delete the records or turn off the validation of the topic.',
      );
    }
  }

  deleteSubject(call: ServiceCall, request: RequestOf<'deleteSubject'>): Promise<RegistryResponse> {
    const subject = call.access.target(call.state, 'Delete', qualified(request.subject, call.context));
    const isPermanent = call.query.permanent === true;
    return this.#queues.run(subject, async () => {
      const current = this.#current(call);
      if (isPermanent) await this.#checkUnused(current, selectSubject(current.state, subject, true).versions);
      return this.#change({ kind: 'deleteSubject', subject, isPermanent });
    });
  }

  deleteVersion(call: ServiceCall, request: RequestOf<'deleteVersion'>): Promise<RegistryResponse> {
    const version = checkedVersion(request.version);
    const subject = call.access.target(call.state, 'Delete', qualified(request.subject, call.context));
    const deletion = {
      kind: 'deleteVersion',
      subject,
      version,
      isPermanent: call.query.permanent === true,
    } as const;
    return this.#queues.run(subject, async () => {
      const current = this.#current(call);
      if (deletion.isPermanent)
        await this.#checkUnused(current, [selectVersion(current.state, subject, version, true)]);
      return this.#change(deletion);
    });
  }

  async changeScope(
    call: ServiceCall,
    request: RequestOf<'setConfig' | 'deleteConfig' | 'setMode' | 'deleteMode'>,
  ): Promise<RegistryResponse> {
    const { context, query } = call;
    const scope = qualified(request.subject ?? '', context);
    let change: Exclude<RegistryChange, NewVersion>;
    if (request.operation === 'setConfig')
      change = { kind: 'setConfig', scope, update: checkedConfigUpdate(request.body) };
    else if (request.operation === 'setMode') {
      const mode = checkedMode(request.body);
      change =
        mode === null
          ? { kind: 'deleteMode', scope, subjects: [] }
          : { kind: 'setMode', scope, mode, isForced: query.force === true };
    } else if (request.operation === 'deleteMode' && query.recursive === true)
      change = { kind: 'deleteMode', scope, subjects: await subjectsWithModes(call, scope) };
    else change = { kind: request.operation, scope };

    return this.#queues.run(scope, () => this.#change(change));
  }

  deleteContext(name: string): Promise<RegistryResponse> {
    const context = checkedContext(name);
    return this.#queues.run(qualified('', context), () => this.#change({ kind: 'deleteContext', context }));
  }
}
