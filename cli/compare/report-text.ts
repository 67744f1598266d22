/** The report of `caudal compare` for people: the findings by kind, a table of the areas, and the result in the last line. */
import { printable } from '../../common/base/printable.ts';
import {
  type ComparisonReport,
  type ComparisonResult,
  type FindingKind,
  findingKinds,
} from '../../client/compare/report.ts';
import { countText } from '../terminal/progress.ts';
import { table } from '../terminal/table.ts';

const headings: Readonly<Record<FindingKind, string>> = {
  difference: 'Differences',
  unchecked: 'Could not compare',
  lag: 'Lag',
  note: 'Notes',
};

const conclusions: Readonly<Record<ComparisonResult, string>> = {
  equal: 'The clusters are equal.',
  different: 'The clusters differ.',
  incomplete: 'No difference was found, but the comparison is incomplete.',
  lagging: 'No difference was found, but there is lag.',
};

function lastLine({ result, records, areas }: ComparisonReport): string {
  if (result === 'incomplete' && areas.every(({ compared }) => compared === 0))
    return 'Nothing was compared.';
  const hasReadRecords = areas.some(({ area, compared }) => area === 'records' && compared > 0);
  const hint =
    records === 'sample' && hasReadRecords ? ' Records were sampled; --all compares every record.' : '';
  return `${conclusions[result]}${hint}`;
}

export function reportText(report: ComparisonReport): string {
  const { areas, findings, unlisted } = report;
  const sections = findingKinds.flatMap((kind) => {
    const lines = findings
      .filter((finding) => finding.kind === kind)
      .map(({ area, subject, message }) => `  ${area.padEnd(8)}  ${printable(`${subject}: ${message}`)}\n`);
    return lines.length === 0 ? [] : [`${headings[kind]}:\n${lines.join('')}`];
  });
  if (unlisted > 0) sections.push(`Findings that are counted, but not listed: ${countText(unlisted)}\n`);
  const rows = areas.map(({ area, compared, counts, result: areaResult }) => [
    area,
    areaResult,
    compared,
    counts.difference,
    counts.lag,
    counts.unchecked,
  ]);
  sections.push(table(['AREA', 'RESULT', 'COMPARED', 'DIFFERENCES', 'LAG', 'UNCHECKED'], rows));
  return [...sections, `${lastLine(report)}\n`].join('\n');
}
