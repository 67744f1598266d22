/**
 * Merges spec.template into the pod template of the operator. Objects are merged by field. Lists with a merge key in Kubernetes'
 * strategic merge patch are merged by item, other lists are replaced. Null removes a field.
 */
import { isObject } from '../../../common/base/text/parsed-json.ts';
import type { JsonObject } from '../../api/schema.ts';

/** Merge key of each list that is merged by item. */
const mergeKeys: Readonly<Record<string, string>> = {
  containers: 'name',
  initContainers: 'name',
  ephemeralContainers: 'name',
  volumes: 'name',
  env: 'name',
  volumeMounts: 'mountPath',
  volumeDevices: 'devicePath',
  ports: 'containerPort',
  imagePullSecrets: 'name',
  hostAliases: 'ip',
  resourceClaims: 'name',
  topologySpreadConstraints: 'topologyKey',
};
/** Items of these lists are replaced as a whole: a volume can have only one source. */
const replacedWhole = new Set(['volumes']);
/** Lists whose items are appended. */
const appendedLists = new Set(['tolerations']);

function mergeByKey(
  field: string,
  key: string,
  base: readonly unknown[],
  over: readonly unknown[],
): unknown[] {
  const items = [...base];
  for (const item of over) {
    const at = items.findIndex((old) => isObject(old) && isObject(item) && old[key] === item[key]);
    if (at < 0) items.push(item);
    else items[at] = replacedWhole.has(field) ? item : merged(items[at], item);
  }
  return items;
}

function mergedLists(field: string, base: readonly unknown[], over: readonly unknown[]): unknown[] {
  if (appendedLists.has(field)) return [...base, ...over];
  const key = mergeKeys[field];
  return key === undefined || !over.every((item) => isObject(item) && item[key] !== undefined)
    ? [...over]
    : mergeByKey(field, key, base, over);
}

function merged(base: unknown, over: unknown, field = ''): unknown {
  if (Array.isArray(base) && Array.isArray(over)) return mergedLists(field, base, over);
  if (!isObject(base) || !isObject(over)) return over;
  const result: Record<string, unknown> = { ...base };
  for (const [name, value] of Object.entries(over)) {
    if (value === null) delete result[name];
    else result[name] = merged(result[name], value, name);
  }
  return result;
}

/** Merges `over` into a copy of `base`. */
export const mergeOver = (base: JsonObject, over: JsonObject | undefined): JsonObject =>
  over === undefined ? base : (merged(base, over) as JsonObject);
