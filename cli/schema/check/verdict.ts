/** Decides whether one schema may follow the older schemas of its subject. */
import type { CompatibilityLevel } from '../../../common/admin-api/schema-registry.ts';
import type { ComparisonOptions, Incompatibility, WholeSchema } from '../../../common/port/schema-checks.ts';
import type { BlockingChecks } from '../../../common/schemas/checks.ts';
import { SchemaError } from '../../../common/schemas/codec.ts';
import type { LocalSchema } from '../files/local-schema.ts';
import { wholeSchema } from '../whole-schemas.ts';
import type { Baseline, SubjectHistory } from './baselines.ts';

export type SchemaResult = 'new' | 'unchanged' | 'compatible' | 'incompatible' | 'invalid' | 'unchecked';

export interface SchemaVerdict {
  readonly result: SchemaResult;
  readonly level?: CompatibilityLevel;
  /** The version of the registry that already has the schema. */
  readonly version?: number;
  readonly reasons: readonly string[];
}

export interface CheckContext {
  readonly baseline: Baseline;
  readonly checks: BlockingChecks;
  /** Replaces the levels of manifests and subjects. */
  readonly level: CompatibilityLevel | undefined;
}

function directionsOf(level: CompatibilityLevel): readonly ComparisonOptions['direction'][] {
  if (level.startsWith('FULL')) return ['backward', 'forward'];
  if (level.startsWith('FORWARD')) return ['forward'];
  return level === 'NONE' ? [] : ['backward'];
}

const reasonText = (old: LocalSchema, { rule, path, problem, remedy }: Incompatibility): string =>
  `${path === '' ? '' : `${path}: `}${problem} ${remedy} (${rule}, against ${old.file})`;

async function ownReasons(
  proposed: WholeSchema,
  history: SubjectHistory,
  { baseline, checks }: CheckContext,
): Promise<string[]> {
  const reasons = new Set<string>();
  for (const older of history.older) {
    for (const direction of directionsOf(history.level)) {
      const old = await wholeSchema(older, baseline.oldSource);
      const found = checks.compare({ proposed, old, direction, isLenient: history.isLenient });
      if (found.kind !== 'done') throw new SchemaError(`cannot compare with ${older.file}: ${found.message}`);
      for (const reason of found.value) reasons.add(reasonText(older, reason));
    }
    // As in a registry, the newest schema that differs gives the reasons.
    if (reasons.size > 0) break;
  }
  return [...reasons];
}

/** Compares the canonical texts, so the layout of a file does not count. */
function isSame(left: WholeSchema, right: WholeSchema, checks: BlockingChecks): boolean {
  const textsOf = ({ type, text, references }: WholeSchema): string =>
    JSON.stringify(
      [...references.map((reference) => reference.text), text].map((part, at) => {
        const forms = checks.parse({ type, text: part, references: references.slice(0, at) });
        return forms.kind === 'done' ? forms.value.canonical : part;
      }),
    );
  return left.type === right.type && textsOf(left) === textsOf(right);
}

/** Rejects with SchemaError if the baseline cannot be read. */
export async function verdictOf(schema: LocalSchema, context: CheckContext): Promise<SchemaVerdict> {
  const { baseline, checks } = context;
  const proposed = await wholeSchema(schema, baseline.newSource);
  const forms = checks.parse(proposed);
  if (forms.kind !== 'done') return { result: 'invalid', reasons: [forms.message] };
  const version = await baseline.registeredVersion(schema);
  if (version !== undefined) return { result: 'unchanged', version, reasons: [] };
  const history = await baseline.history(schema, context.level ?? schema.level);
  const { level, older, askRegistry } = history;
  const latest = askRegistry === undefined ? older[0] : undefined;
  if (latest !== undefined && isSame(proposed, await wholeSchema(latest, baseline.oldSource), checks))
    return { result: 'unchanged', reasons: [] };
  const { validateNewSchemas } = history;
  const defect = forms.value.defect ?? (validateNewSchemas === true ? forms.value.minorDefect : undefined);
  if (defect !== undefined && validateNewSchemas !== false) return { result: 'invalid', reasons: [defect] };
  if (older.length === 0) return { result: 'new', level, reasons: [] };
  const reasons =
    askRegistry === undefined ? await ownReasons(proposed, history, context) : await askRegistry();
  return { result: reasons.length === 0 ? 'compatible' : 'incompatible', level, reasons };
}
