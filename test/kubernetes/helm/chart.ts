/**
 * The Helm chart as helm renders it, without a cluster. Each golden file is the output for one set of values in values/, so a
 * review shows the full effect of a change. `make helm-golden` writes the files.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';

import { kubernetesTools } from '../../support/kubernetes/tools.ts';
import { mustRun, type Output, run } from '../../support/process.ts';
import { root } from '../../support/repository.ts';

export const chartFolder: string = join(root, 'helm/caudal');
const valuesFolder = join(root, 'test/kubernetes/helm/values');
const goldenFolder = join(root, 'test/kubernetes/helm/golden');

/** Names of the sets of values. */
export const valueSets: readonly string[] = readdirSync(valuesFolder)
  .map((file) => file.replace(/\.yaml$/, ''))
  .sort();

export const goldenPath = (set: string): string => join(goldenFolder, `${set}.yaml`);
export const valuesPath = (set: string): string => join(valuesFolder, `${set}.yaml`);

export interface Rendered {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

/** With this flag, `helm template` renders all hooks, as Helm and Argo CD do for a cluster. */
export const withHooks = '--api-versions=batch/v1/Job';

const release = ['caudal-test', chartFolder, '--namespace', 'streams', '--kube-version', '1.34.0'];

/** `helm template` with one of the sets, and `--set` for each of `settings`. */
export async function renderText(set: string, settings: readonly string[] = []): Promise<string> {
  const helm = join(await kubernetesTools(), 'helm');
  const args = [
    'template',
    ...release,
    withHooks,
    '--values',
    valuesPath(set),
    ...settings.flatMap((text) => ['--set', text]),
  ];
  const { stdout } = await mustRun(helm, args);
  return stdout.toString();
}

export async function render(set: string, settings: readonly string[] = []): Promise<Rendered[]> {
  const parsed = parseAllDocuments(await renderText(set, settings));
  const documents = Array.isArray(parsed) ? parsed : [];
  // For example a duplicate key, which helm accepts and other tools reject.
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error !== undefined) throw error;
  return documents.map((document) => document.toJS() as Rendered | null).filter((object) => object !== null);
}

/** Runs any helm command and returns its output and exit code. */
export async function runHelm(args: readonly string[]): Promise<Output> {
  return run(join(await kubernetesTools(), 'helm'), args);
}

export const kindsOf = (objects: readonly Rendered[], kind: string): Rendered[] =>
  objects.filter((object) => object.kind === kind);
