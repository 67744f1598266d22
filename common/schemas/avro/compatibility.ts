/**
 * Decides whether a reader's schema can read all records of a writer's schema, as Java's SchemaCompatibility does. Each pair of named
 * types is compared once, and counts as compatible while its comparison runs. That ends the recursion of recursive types.
 */
import type { ComparisonOptions, Incompatibility } from '../../port/schema-checks.ts';
import { SchemaError } from '../codec.ts';
import { type AvroConflict, explainConflict } from './conflicts.ts';
import { type AvroOf, type AvroType, isNamed, type NamedAvroType, shortNameOf } from './schema.ts';

/** The conflicts inside a field, or inside the items of an array or a map. `step` continues the path. */
interface InnerFindings {
  readonly kind: 'inner';
  readonly step: string;
  readonly isInUnion: boolean;
  readonly findings: AvroFindings;
}

/** An empty list means compatible. Types that occur often share their list, so that no list grows exponentially. */
type AvroFindings = readonly (AvroConflict | InnerFindings)[];

const stepsMax = 500_000;
const comparisonDepthMax = 1000;
const reasonsMax = 50;
const pathLengthMax = 1000;

/** The other kinds that a reader of each kind can read. */
const promotions: Partial<Record<AvroType['kind'], readonly AvroType['kind'][]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
};

const inner = (step: string, findings: AvroFindings, isInUnion = false): AvroFindings =>
  findings.length === 0 ? [] : [{ kind: 'inner', step, isInUnion, findings }];

class AvroComparison {
  readonly #compared = new Map<AvroType, Map<AvroType, AvroFindings>>();
  readonly #branchIndexes = new Map<AvroType, Map<string, AvroType[]>>();
  #steps = 0;

  findings(reader: AvroType, writer: AvroType, depth: number): AvroFindings {
    this.#spend(1);
    if (depth > comparisonDepthMax)
      throw new SchemaError(`the comparison is nested deeper than ${comparisonDepthMax} levels`);
    if (writer.kind === 'union')
      return writer.branches.flatMap((branch) => this.findings(reader, branch, depth + 1));
    if (reader.kind === 'union') return this.#union(reader, writer, depth);
    if (reader.kind !== writer.kind)
      return promotions[reader.kind]?.includes(writer.kind) ? [] : [{ kind: 'type', reader, writer }];
    if (reader.kind === 'array' || reader.kind === 'map') {
      const step = reader.kind === 'array' ? '[]' : '{}';
      return inner(step, this.findings(reader.items, (writer as typeof reader).items, depth + 1));
    }
    if (!isNamed(reader)) return [];
    const ofReader = this.#compared.get(reader) ?? new Map<AvroType, AvroFindings>();
    this.#compared.set(reader, ofReader);
    if (!ofReader.has(writer)) {
      ofReader.set(writer, []);
      ofReader.set(writer, this.#named(reader, writer as NamedAvroType, depth));
    }
    return ofReader.get(writer)!;
  }

  #union(reader: AvroOf<'union'>, writer: AvroType, depth: number): AvroFindings {
    let closest: AvroFindings | undefined;
    for (const branch of this.#candidates(reader, writer)) {
      const findings = this.findings(branch, writer, depth + 1);
      if (findings.length === 0) return [];
      if (closest === undefined || branch.name === writer.name) closest = findings;
    }
    // The change inside a branch tells the user more than that no branch fits.
    return closest === undefined ? [{ kind: 'branch', reader, writer }] : inner('', closest, true);
  }

  /** Returns the branches whose kind and name fit. The index keeps the work for two large unions linear. */
  #candidates(union: AvroOf<'union'>, writer: AvroType): readonly AvroType[] {
    let index = this.#branchIndexes.get(union);
    if (index === undefined) {
      index = new Map();
      for (const branch of union.branches) {
        const keys = isNamed(branch)
          ? [
              `${branch.kind} ${shortNameOf(branch.name)}`,
              ...branch.aliases.map((alias) => `${branch.kind}=${alias}`),
            ]
          : [branch.kind, ...(promotions[branch.kind] ?? [])];
        this.#spend(keys.length);
        for (const key of keys) {
          if (!index.has(key)) index.set(key, []);
          index.get(key)!.push(branch);
        }
      }
      this.#branchIndexes.set(union, index);
    }
    if (!isNamed(writer)) return index.get(writer.kind) ?? [];
    const byName = index.get(`${writer.kind} ${shortNameOf(writer.name)}`) ?? [];
    const byAlias = index.get(`${writer.kind}=${writer.name}`) ?? [];
    if (byAlias.length === 0) return byName;
    this.#spend(byName.length + byAlias.length);
    return [...byName, ...byAlias];
  }

  /** Both types have the same kind. Their namespaces may differ. */
  #named(reader: NamedAvroType, writer: NamedAvroType, depth: number): AvroFindings {
    this.#spend(reader.aliases.length);
    const hasName =
      shortNameOf(reader.name) === shortNameOf(writer.name) || reader.aliases.includes(writer.name);
    const findings: (AvroConflict | InnerFindings)[] = hasName ? [] : [{ kind: 'name', reader, writer }];
    if (reader.kind === 'fixed' && writer.kind === 'fixed' && reader.size !== writer.size)
      findings.push({ kind: 'size', reader, writer });
    if (reader.kind === 'enum' && writer.kind === 'enum' && reader.fallback === undefined) {
      this.#spend(reader.symbols.length + writer.symbols.length);
      const known = new Set(reader.symbols);
      const symbols = writer.symbols.filter((symbol) => !known.has(symbol));
      if (symbols.length > 0) findings.push({ kind: 'symbols', reader, symbols });
    }
    if (reader.kind !== 'record' || writer.kind !== 'record') return findings;
    for (const [name, field] of reader.fields) {
      this.#spend(1 + field.aliases.length);
      const sources = [name, ...field.aliases].filter((source) => writer.fields.has(source));
      let ofField: AvroFindings = [];
      if (sources.length > 1) ofField = [{ kind: 'aliases', name, sources }];
      else if (sources.length === 1)
        ofField = this.findings(field.type, writer.fields.get(sources[0]!)!.type, depth + 1);
      else if (field.fallback === undefined) ofField = [{ kind: 'field', name, type: field.type }];
      findings.push(...inner(`.${name}`, ofField));
    }
    return findings;
  }

  #spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps > stepsMax) throw new SchemaError(`the comparison needs more than ${stepsMax} steps`);
  }
}

/** Returns the first reasons. A conflict in a type that occurs several times is reported for its first path. */
export function compareAvro(
  proposed: AvroType,
  old: AvroType,
  direction: ComparisonOptions['direction'],
): readonly Incompatibility[] {
  const comparison = new AvroComparison();
  const all =
    direction === 'backward' ? comparison.findings(proposed, old, 0) : comparison.findings(old, proposed, 0);
  const reasons: Incompatibility[] = [];
  const reported = new Set<AvroFindings>();
  const report = (findings: AvroFindings, path: string, isInUnion: boolean): void => {
    if (reported.has(findings)) return;
    reported.add(findings);
    for (const finding of findings) {
      if (reasons.length === reasonsMax) return;
      if (finding.kind === 'inner') {
        const longer = path + finding.step;
        const shown = longer.length > pathLengthMax ? `…${longer.slice(-pathLengthMax)}` : longer;
        report(finding.findings, shown, isInUnion || finding.isInUnion);
      } else {
        const reason = { ...explainConflict(finding, direction), path };
        // Java has one rule for everything that is wrong inside a branch of the reader's union.
        reasons.push(isInUnion ? { ...reason, rule: 'MISSING_UNION_BRANCH' } : reason);
      }
    }
  };
  report(all, shortNameOf(proposed.name), false);
  return reasons;
}
