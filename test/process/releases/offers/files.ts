/** The metrics, resource fields and Helm values of a build, from its generated files. `make lint` keeps these up to date. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { NamedOffer } from './offer.ts';
import { inputOffers, outputOffers, type Schema } from './schemas.ts';

export function metricOffers(root: string): readonly NamedOffer[] {
  // The first two releases have the page directly in docs/.
  const [path] = globSync('docs/{reference/,}metrics.md', { cwd: root });
  if (path === undefined) throw new Error(`${root} has no page of metrics`);
  const page = readFileSync(join(root, path), 'utf8');
  return [...page.matchAll(/^\| `(\w+)` \| ([a-z]+) \|([^|]*)\|/gm)].map(([, name, type, labels]) => [
    `metric ${name}`,
    { returns: [type!], has: (labels!.match(/\w+/g) ?? []).map((label) => `the label ${label}`) },
  ]);
}

interface Definition {
  readonly spec: {
    readonly scope: string;
    readonly names: {
      readonly kind: string;
      readonly plural: string;
      readonly shortNames?: readonly string[];
    };
    readonly versions: readonly {
      readonly name: string;
      readonly served: boolean;
      readonly subresources?: object;
      readonly selectableFields?: readonly { readonly jsonPath: string }[];
      readonly schema: { readonly openAPIV3Schema: Schema };
    }[];
  };
}

export function offersOfDefinition(text: string): readonly NamedOffer[] {
  const { scope, names, versions } = (parse(text) as Definition).spec;
  return versions
    .filter(({ served }) => served)
    .flatMap(({ name: version, subresources = {}, selectableFields = [], schema: { openAPIV3Schema } }) => {
      const kind = `${version}/${names.kind}`;
      const { status = {}, ...properties } = openAPIV3Schema.properties ?? {};
      const selectors = selectableFields.map(({ jsonPath }) => `the selector ${jsonPath}`);
      const has = [
        scope,
        names.plural,
        ...(names.shortNames ?? []),
        ...Object.keys(subresources),
        ...selectors,
      ];
      return [
        [`resource ${kind}`, { has }],
        ...inputOffers(`field ${kind}`, { ...openAPIV3Schema, properties }),
        ...outputOffers(`field ${kind}.status`, status),
      ];
    });
}

export const resourceOffers = (root: string): readonly NamedOffer[] =>
  globSync(join(root, 'crds/*.yaml')).flatMap((file) => offersOfDefinition(readFileSync(file, 'utf8')));

/** The schema of the chart does not name all fields that have a default. */
function defaultOffers(name: string, value: unknown): readonly NamedOffer[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return [[name, { default: JSON.stringify(value) }]];
  return Object.entries(value).flatMap(([field, below]) => defaultOffers(`${name}.${field}`, below));
}

export function chartOffers(root: string): readonly NamedOffer[] {
  const read = (file: string): Schema =>
    parse(readFileSync(join(root, 'helm/caudal', file), 'utf8')) as Schema;
  return [
    ...inputOffers('helm values', read('values.schema.json')),
    ...defaultOffers('helm defaults', read('values.yaml')),
  ];
}
