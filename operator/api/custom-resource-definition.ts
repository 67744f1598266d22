/**
 * Builds the CustomResourceDefinition (apiextensions.k8s.io/v1) of a kind from its schemas. The API server gives each new object
 * the default condition Ready=Unknown, so `kubectl wait` and the columns have a value before the first reconciliation.
 */
import type { Column, Kind } from './kind.ts';
import type { CelRule, JsonSchema } from './schema.ts';
import { group, version } from './v1alpha1/group.ts';
import { category } from './v1alpha1/kinds.ts';

/** Default status until a controller writes its own. The time is the epoch because a default must be a constant. */
const pendingStatus = {
  conditions: [
    {
      type: 'Ready',
      status: 'Unknown',
      reason: 'Pending',
      message:
        'The operator has not reconciled this object yet. If this stays, check that the operator runs.',
      lastTransitionTime: '1970-01-01T00:00:00Z',
    },
  ],
};

export interface CustomResourceDefinition {
  readonly apiVersion: 'apiextensions.k8s.io/v1';
  readonly kind: 'CustomResourceDefinition';
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly spec: Readonly<Record<string, unknown>>;
}

const jsonOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

/** The bounds of an integer as a sentence. Quantities have none, and a minimum of 0 alone is not worth mentioning. */
function boundsOf(schema: JsonSchema): string | undefined {
  const { minimum, maximum } = schema;
  if (schema.type !== 'integer' || typeof minimum !== 'number') return undefined;
  if (typeof maximum !== 'number') return minimum === 0 ? undefined : `At least ${minimum}.`;
  return `From ${minimum} to ${maximum}.`;
}

/** Adds default and bounds to each description of the spec, because `kubectl explain` shows neither. */
function withFullDescription(schema: JsonSchema): JsonSchema {
  const { description, default: fallback, properties, items } = schema;
  const isEmpty = typeof fallback === 'object' && JSON.stringify(fallback) === '{}';
  const defaultText = fallback === undefined || isEmpty ? undefined : `Default: ${jsonOf(fallback)}.`;
  const sentences = [description, boundsOf(schema), defaultText].filter((text) => text !== undefined);
  return {
    ...schema,
    ...(sentences.length === 0 ? {} : { description: sentences.join(' ') }),
    ...(properties === undefined
      ? {}
      : {
          properties: Object.fromEntries(
            Object.entries(properties).map(([name, field]) => [name, withFullDescription(field)]),
          ),
        }),
    ...(items === undefined ? {} : { items: withFullDescription(items) }),
  };
}

/** Applies `change` to all schemas below this one. */
function withChangedFields(schema: JsonSchema, change: (field: JsonSchema) => JsonSchema): JsonSchema {
  const changed = (field: JsonSchema): JsonSchema => change(withChangedFields(field, change));
  const { properties, items, additionalProperties } = schema;
  const inner = Object.entries(properties ?? {}).map(([name, field]) => [name, changed(field)] as const);
  return {
    ...schema,
    ...(properties && { properties: Object.fromEntries(inner) }),
    ...(items && { items: changed(items) }),
    ...(additionalProperties && { additionalProperties: changed(additionalProperties) }),
  };
}

/**
 * Improves the messages of the API server:
 * - `anyOf` says the same as `x-kubernetes-int-or-string`, and would add two lines to each refusal.
 * - A pattern that has a message becomes a CEL rule, since only a rule can have one.
 */
function withClearRefusals({ anyOf: _anyOf, ...schema }: JsonSchema): JsonSchema {
  const { patternMessage: message, pattern, ...rest } = schema;
  if (message === undefined) return schema;
  const matches = `self.matches(r'${String(pattern)}')`;
  const rule = schema.type === 'string' ? matches : `type(self) == int || ${matches}`;
  const others = (rest['x-kubernetes-validations'] ?? []) as readonly CelRule[];
  return { ...rest, 'x-kubernetes-validations': [{ rule, message }, ...others] };
}

/** Server-side apply turns an object into null when its last field is removed, and then rejects that null. An atomic object stays. */
const atomicIfItCanBeEmpty = (schema: JsonSchema): JsonSchema =>
  schema.type === 'object' && schema.required === undefined
    ? { ...schema, 'x-kubernetes-map-type': 'atomic' }
    : schema;

export function objectSchema(kind: Kind): JsonSchema {
  const specSchema = withChangedFields(withFullDescription(kind.spec.schema), withClearRefusals);
  const spec = kind.specMayBeLeftOut === true ? { ...specSchema, default: {} } : specSchema;
  return {
    description: kind.description,
    type: 'object',
    properties: {
      apiVersion: { type: 'string', description: 'The version of the schema.' },
      kind: { type: 'string', description: 'The kind of the object.' },
      // Kubernetes describes metadata itself and accepts no other schema here.
      metadata: { type: 'object' },
      spec,
      status: { ...withChangedFields(kind.status.schema, atomicIfItCanBeEmpty), default: pendingStatus },
    },
    ...(kind.specMayBeLeftOut === true ? {} : { required: ['spec'] }),
    ...(kind.rules === undefined ? {} : { 'x-kubernetes-validations': kind.rules }),
  };
}

const printerColumn = ({ wide = false, ...column }: Column): object => ({
  ...column,
  ...(wide ? { priority: 1 } : {}),
});

export function customResourceDefinition(kind: Kind): CustomResourceDefinition {
  const { plural, singular, shortNames, scale, selectableFields } = kind;
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${plural}.${group}`,
      labels: { 'app.kubernetes.io/name': 'caudal', 'app.kubernetes.io/part-of': 'caudal' },
    },
    spec: {
      group,
      names: {
        kind: kind.kind,
        listKind: `${kind.kind}List`,
        plural,
        singular,
        shortNames,
        categories: [category],
      },
      scope: 'Namespaced',
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          schema: { openAPIV3Schema: objectSchema(kind) },
          subresources: { status: {}, ...(scale === undefined ? {} : { scale }) },
          additionalPrinterColumns: kind.columns.map(printerColumn),
          ...(selectableFields === undefined
            ? {}
            : { selectableFields: selectableFields.map((jsonPath) => ({ jsonPath })) }),
        },
      ],
    },
  };
}
