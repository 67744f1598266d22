// Looks up schemas for the validation of produced records, in the view of `_schemas` on this broker. A record names its schema by a
// *handle*: a numeric id, or a GUID.
//
// Lookups never wait. If a schema is unknown, the validation holds the batch back, calls `catchUp`, and asks again.

import type { WholeSchema } from '../../../common/port/schema-checks.ts';
import type { Timers } from '../../../common/port/timers.ts';
import type { RegistryState } from './rules/registry-state.ts';
import { aliasTarget } from './rules/api/scopes.ts';
import type { StoredSchema } from './rules/state/stored-subject.ts';
import { contextOf } from './rules/subject-names.ts';
import { completeGuidIndex } from './service/guid-index.ts';
import { wholeStoredSchema } from './service/schema-texts.ts';
import type { RegistryLog } from './service/service-ports.ts';
import type { SchemaDirectory, SchemaHandle, SchemaLoadResult } from './rules/schema-directory.ts';

/** `scope` is a subject or the prefix of a context. Each context has its own ids, and may have its own schema with a GUID. */
function storedSchema(state: RegistryState, scope: string, handle: SchemaHandle): StoredSchema | undefined {
  const context = contextOf(scope);
  if (typeof handle === 'number') return state.schema(context, handle);
  return state.schemasOfGuid(handle).find((schema) => schema.context === context);
}

export class RegistryDirectory implements SchemaDirectory {
  readonly #log: Pick<RegistryLog, 'localState' | 'catchUp'>;
  readonly #timers: Pick<Timers, 'budget'>;
  readonly #wholeSchemas = new WeakMap<StoredSchema, WholeSchema>();
  /** The state is replaced when the view is rebuilt, for example after a restore. Its own revision then begins again. */
  #seen: { readonly state: RegistryState | undefined; readonly revision: number | undefined } | undefined;
  #revision = 0;
  /** True once `catchUp` has completed the index of GUIDs, or has succeeded without a view to index. */
  #hasIndexedGuids = false;

  constructor(log: Pick<RegistryLog, 'localState' | 'catchUp'>, timers: Pick<Timers, 'budget'>) {
    this.#log = log;
    this.#timers = timers;
  }

  revision(): number {
    const state = this.#log.localState();
    if (this.#seen?.state !== state || this.#seen?.revision !== state?.revision) {
      this.#seen = { state, revision: state?.revision };
      this.#revision++;
    }
    return this.#revision;
  }

  schemaOf(context: string, handle: SchemaHandle): WholeSchema | undefined {
    const state = this.#stateFor(handle);
    const stored = state && storedSchema(state, context, handle);
    if (state === undefined || stored === undefined) return undefined;
    return this.#wholeSchemaOf(state, stored);
  }

  belongsTo(subject: string, handle: SchemaHandle): boolean {
    const state = this.#stateFor(handle);
    if (state === undefined) return false;
    const target = aliasTarget(state, subject);
    // An import can give two ids to the same content, and so to one GUID.
    const schemas =
      typeof handle === 'string' ? state.schemasOfGuid(handle) : [storedSchema(state, subject, handle)];
    return schemas.some((schema) => schema !== undefined && state.versionsIn(target, schema).length > 0);
  }

  async catchUp(): Promise<SchemaLoadResult> {
    const result = await this.#log.catchUp();
    const state = this.#log.localState();
    if (state !== undefined) await completeGuidIndex(state, this.#timers);
    this.#hasIndexedGuids ||= state !== undefined || !('message' in result);
    return 'message' in result ? result : { kind: 'loaded' };
  }

  /**
   * Older registries store no GUIDs. A lookup by GUID would compute all of them at once, and block the event loop. So this returns
   * undefined, and the batch waits for `catchUp`, which computes them in slices.
   * After the first catch-up, the state is always returned. Otherwise a valid GUID could stay unknown, and its record would be
   * refused.
   */
  #stateFor(handle: SchemaHandle): RegistryState | undefined {
    const state = this.#log.localState();
    const mustWait =
      typeof handle === 'string' && !this.#hasIndexedGuids && state?.hasUnindexedGuids === true;
    return mustWait ? undefined : state;
  }

  #wholeSchemaOf(state: RegistryState, stored: StoredSchema): WholeSchema {
    let whole = this.#wholeSchemas.get(stored);
    if (whole === undefined) {
      const resolved = wholeStoredSchema(state, stored);
      // A schema that has lost a reference still has its id. The check of contents then reports the missing type.
      whole =
        resolved.kind === 'done' ? resolved.value : { type: stored.type, text: stored.text, references: [] };
      this.#wholeSchemas.set(stored, whole);
    }
    return whole;
  }
}
