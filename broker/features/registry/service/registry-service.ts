// Answers the requests of Confluent's API on any broker. A write runs on the leader of `_schemas`, and other brokers forward it.
//
// A known id, GUID, numbered version or schema text is served from the local state, so it needs no leader. Every other read, and every
// refusal, first catches up with the leader. So no broker answers 404 for an id that was acknowledged.

import { assertNever } from '../../../../common/base/assert.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import {
  isRegistryWrite,
  type RegistryCaller,
  type RegistryRequest,
  type RegistryResponse,
} from '../rules/api.ts';
import { RegistryRefusal } from '../rules/refusal.ts';
import { RegistryState } from '../rules/registry-state.ts';
import { dependsOnOtherContexts } from '../rules/api/selection.ts';
import { schemaTypes } from '../rules/schema-content.ts';
import { checkedContext, defaultContext } from '../rules/subject-names.ts';
import { CallerAccess } from './caller-access.ts';
import { listContexts, listSchemas, listSubjects } from './registry-lists.ts';
import { checkRightToWrite, RegistryWrites } from './registry-writes.ts';
import {
  getSchema,
  getSchemaByGuid,
  getSchemaText,
  listSubjectsOfId,
  listVersionsOfId,
  schemaOfId,
  schemasOfGuid,
  scopeOfQuery,
} from './schema-reads.ts';
import { SchemaTexts, type RegistryChecks } from './schema-texts.ts';
import { okResponse, unavailableRefusal, type ServiceCall } from './service-call.ts';
import type { RegistryLog, RegistryRights, SchemaUse } from './service-ports.ts';
import {
  checkCompatibility,
  getConfig,
  getLatestWithMetadata,
  getMode,
  getVersion,
  listReferrers,
  listVersions,
  lookUp,
  versionOfPath,
} from './subject-reads.ts';

export interface RegistryServiceDependencies {
  readonly log: RegistryLog;
  readonly rights: RegistryRights;
  readonly use: SchemaUse;
  readonly checks: RegistryChecks;
  readonly logger: Logger;
  readonly timers: Pick<Timers, 'budget'>;
}

const contextOfPath = ({ context }: RegistryRequest): string =>
  context === undefined ? defaultContext : checkedContext(context);

/** True if a successful answer from an old state is as good as one from the current state. */
function mayAnswerLocally(request: RegistryRequest, call: ServiceCall): boolean {
  const { state, query } = call;
  if (request.operation === 'getSchema' || request.operation === 'getSchemaText')
    return (
      query.fetchMaxId !== true && !dependsOnOtherContexts(state, Number(request.id), scopeOfQuery(call))
    );
  if (request.operation === 'getVersion' || request.operation === 'getVersionText')
    return /^\d+$/.test(request.version);
  return ['listTypes', 'getSchemaByGuid', 'lookUp'].includes(request.operation);
}

export class RegistryService {
  readonly #dependencies: RegistryServiceDependencies;
  readonly #texts: SchemaTexts;
  readonly #writes: RegistryWrites;

  constructor(dependencies: RegistryServiceDependencies) {
    this.#dependencies = dependencies;
    this.#texts = new SchemaTexts(dependencies.checks, dependencies.logger);
    this.#writes = new RegistryWrites(dependencies.log, dependencies.use);
  }

  handle(request: RegistryRequest, caller: RegistryCaller): Promise<RegistryResponse> {
    return responseOf(() =>
      isRegistryWrite(request) ? this.#write(request, caller, true) : this.#read(request, caller),
    );
  }

  /** Handles a write that another broker has forwarded. It is not forwarded again, so two brokers cannot pass it back and forth. */
  handleForwarded(request: RegistryRequest, caller: RegistryCaller): Promise<RegistryResponse> {
    return responseOf(() => this.#write(request, caller, false));
  }

  #callOf(state: RegistryState, request: RegistryRequest, caller: RegistryCaller): ServiceCall {
    const { rights, timers } = this.#dependencies;
    return {
      state,
      access: new CallerAccess(rights, caller),
      context: contextOfPath(request),
      query: request.query ?? {},
      texts: this.#texts,
      timers,
    };
  }

  async #read(request: RegistryRequest, caller: RegistryCaller): Promise<RegistryResponse> {
    const { log } = this.#dependencies;
    const local = log.localState();
    const call = local && this.#callOf(local, request, caller);
    if (call !== undefined && mayAnswerLocally(request, call)) {
      // Only the current state shows that the default context lacks something.
      const exact = { ...call, query: { ...call.query, searchesContexts: false } };
      const response = await responseOf(() => this.#dispatch(exact, request));
      if (response.status === 200) return response;
    }
    const state = await log.catchUp();
    if (state instanceof RegistryState) return this.#dispatch(this.#callOf(state, request, caller), request);
    // Consumers must go on without a leader, so the contexts that this broker knows then decide on an id.
    if (call !== undefined && (request.operation === 'getSchema' || request.operation === 'getSchemaText')) {
      const response = await responseOf(() => this.#dispatch(call, request));
      if (response.status === 200) return response;
    }
    throw unavailableRefusal(state);
  }

  async #write(
    request: RegistryRequest,
    caller: RegistryCaller,
    mayForward: boolean,
  ): Promise<RegistryResponse> {
    const { log, rights } = this.#dependencies;
    checkRightToWrite(new CallerAccess(rights, caller), request, contextOfPath(request));
    const state = await log.leaderState();
    if (state instanceof RegistryState) return this.#dispatch(this.#callOf(state, request, caller), request);
    if (state !== 'elsewhere') throw unavailableRefusal(state);
    if (!mayForward)
      throw new RegistryRefusal('unknownLeader', 'The leader of the registry has changed. Try again.');
    const response = await log.forward(request, caller);
    if ('kind' in response) throw new RegistryRefusal('forwardingFailed', response.message);
    return response;
  }

  async #dispatch(call: ServiceCall, request: RegistryRequest): Promise<RegistryResponse> {
    switch (request.operation) {
      case 'listTypes':
        return okResponse(schemaTypes);
      case 'listSchemas':
        return listSchemas(call);
      case 'listSubjects':
        return listSubjects(call);
      case 'listContexts':
        return listContexts(call);
      case 'getSchema':
        return getSchema(call, await schemaOfId(call, request.id));
      case 'getSchemaText':
        return getSchemaText(call, await schemaOfId(call, request.id));
      case 'listSubjectsOfId':
        return listSubjectsOfId(call, await schemaOfId(call, request.id));
      case 'listVersionsOfId':
        return listVersionsOfId(call, await schemaOfId(call, request.id));
      case 'getSchemaByGuid':
        return getSchemaByGuid(call, request.guid);
      case 'listIdsOfGuid':
        return okResponse(
          (await schemasOfGuid(call, request.guid)).map(({ context, id }) => ({ context, id })),
        );
      case 'lookUp':
        return lookUp(call, request);
      case 'getLatestWithMetadata':
        return getLatestWithMetadata(call, request.subject);
      case 'listVersions':
        return listVersions(call, request.subject);
      case 'getVersion':
        return getVersion(call, await versionOfPath(call, request));
      case 'getVersionText':
        return getSchemaText(call, (await versionOfPath(call, request)).schema);
      case 'listReferrers':
        return listReferrers(call, request);
      case 'checkCompatibility':
        return checkCompatibility(call, request);
      case 'getConfig':
        return getConfig(call, request.subject);
      case 'getMode':
        return getMode(call, request.subject);
      case 'register':
        return this.#writes.register(call, request);
      case 'deleteSubject':
        return this.#writes.deleteSubject(call, request);
      case 'deleteVersion':
        return this.#writes.deleteVersion(call, request);
      case 'setConfig':
      case 'deleteConfig':
      case 'setMode':
      case 'deleteMode':
        return this.#writes.changeScope(call, request);
      case 'deleteContext':
        return this.#writes.deleteContext(request.name);
      default:
        return assertNever(request);
    }
  }
}

async function responseOf(
  work: () => RegistryResponse | Promise<RegistryResponse>,
): Promise<RegistryResponse> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof RegistryRefusal) return error.response;
    throw error;
  }
}
