// The config and the mode that apply to a subject or a context. A subject inherits from its context, and a context from `.__GLOBAL`.
// `/config` and `/mode` without a subject belong to the default context, so other contexts do not inherit them.

import type {
  CompatibilityLevel,
  RegistryConfigJson,
  RegistryMode,
} from '../../../../../common/admin-api/schema-registry.ts';
import { quoted, RegistryRefusal } from '../refusal.ts';
import type { RegistryState } from '../registry-state.ts';
import { contextOf, globalContext, isContextScope, qualified, scopeOfContext } from '../subject-names.ts';

export type ConfigInScope = RegistryConfigJson & { readonly compatibilityLevel: CompatibilityLevel };

const defaultConfig: ConfigInScope = { compatibilityLevel: 'BACKWARD' };

/** From the widest scope to `scope` itself. */
const layersOf = (scope: string): string[] => [
  scopeOfContext(globalContext),
  scopeOfContext(contextOf(scope)),
  scope,
];

export function nameOfScope(scope: string): string {
  if (scope === '') return 'The registry';
  return isContextScope(scope) ? `The context ${quoted(contextOf(scope))}` : `The subject ${quoted(scope)}`;
}

/** Each field is inherited on its own, except for the aliases. */
export function configInScope(state: RegistryState, scope: string): ConfigInScope {
  let config = defaultConfig;
  for (const layer of layersOf(scope)) {
    const own = state.configs.get(layer)?.config;
    if (own === undefined) continue;
    const { alias: _alias, aliasForDeks: _aliasForDeks, ...inherited } = own;
    config = { ...config, ...(layer === scope ? own : inherited) };
  }
  return config;
}

/** READONLY_OVERRIDE wins over the modes of narrower scopes. That of the default context applies to all contexts. */
export function modeInScope(state: RegistryState, scope: string): RegistryMode {
  const modes = layersOf(scope).map((layer) => state.modes.get(layer));
  if ([state.modes.get(''), ...modes].includes('READONLY_OVERRIDE')) return 'READONLY_OVERRIDE';
  return modes.findLast((mode) => mode !== undefined) ?? 'READWRITE';
}

export function ownConfig(state: RegistryState, scope: string): RegistryConfigJson {
  const own = state.configs.get(scope)?.config;
  if (scope === '') return { ...defaultConfig, ...own };
  if (own !== undefined) return own;
  throw new RegistryRefusal(
    'subjectConfigNotFound',
    `${nameOfScope(scope)} has no config of its own. GET with defaultToGlobal=true returns the config that it inherits.`,
  );
}

export function ownMode(state: RegistryState, scope: string): RegistryMode {
  const own = state.modes.get(scope) ?? (scope === '' ? 'READWRITE' : undefined);
  if (own !== undefined) return own;
  throw new RegistryRefusal(
    'subjectModeNotFound',
    `${nameOfScope(scope)} has no mode of its own. GET with defaultToGlobal=true returns the mode that it inherits.`,
  );
}

export function checkWritable(state: RegistryState, scope: string): void {
  const mode = modeInScope(state, scope);
  if (mode !== 'READONLY' && mode !== 'READONLY_OVERRIDE') return;
  throw new RegistryRefusal(
    'operationNotPermitted',
    `${nameOfScope(scope)} is in read-only mode (${mode}). Set the mode READWRITE first.`,
  );
}

/** Returns the subject for which `subject` is an alias, or `subject` itself. The alias of an alias is not followed. */
export function aliasTarget(state: RegistryState, subject: string): string {
  const alias = state.configs.get(subject)?.config.alias;
  return alias === undefined || alias === '' ? subject : qualified(alias, contextOf(subject));
}

export function aliasesOf(state: RegistryState, subjects: ReadonlySet<string>): string[] {
  return [...state.configs.keys()].filter(
    (scope) => !subjects.has(scope) && subjects.has(aliasTarget(state, scope)),
  );
}
