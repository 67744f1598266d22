/** The report of `caudal cluster check-move` as text. The short form has only the names of the settings that are ignored or hidden. */
import { printable } from '../../../common/base/printable.ts';
import { listed } from './facts.ts';
import type { SettingFinding } from './findings.ts';
import type { ClusterSize, MoveReport } from './report.ts';
import type { Way } from './ways.ts';

const wayTitles: Readonly<Record<Way['way'], string>> = {
  live: 'Move a live cluster',
  import: 'Import a folder',
  image: 'Change the image',
  mirror: 'Move with a mirror',
};
const fitTexts: Readonly<Record<Way['fits'], string>> = {
  yes: 'fits',
  no: 'does not fit',
  unknown: 'may fit',
};

const byteUnits = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const usersShownMax = 10;

function bytesText(bytes: number): string {
  const power = byteUnits.findLastIndex((_, index) => index === 0 || bytes >= 1024 ** index);
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${byteUnits[power]}`;
}

function sizeLines({
  topics,
  partitions,
  bytes,
  bytesWithReplicas,
  groups,
  acls,
  users,
}: ClusterSize): string[] {
  const data =
    bytes === null || bytesWithReplicas === null
      ? null
      : `${bytesText(bytes)}, or ${bytesText(bytesWithReplicas)} with replicas`;
  const rows = {
    TOPICS: topics,
    PARTITIONS: partitions,
    DATA: data,
    GROUPS: groups,
    ACLS: acls,
    'SCRAM USERS': users,
  };
  return Object.entries(rows).map(([title, value]) => `${title.padEnd(13)}${value ?? 'not read'}`);
}

function headLines({ clusterId, brokers, size }: MoveReport): string[] {
  const byRelease = Map.groupBy(brokers, ({ version, mode }) =>
    version === null ? 'not read' : `${version}, mode ${mode}`,
  );
  const releases = [...byRelease].map(
    ([release, same]) =>
      `${release} (${listed(
        'broker',
        same.map(({ id }) => id),
      )})`,
  );
  return [
    `CLUSTER      ${clusterId ?? 'no ID'}`,
    `VERSION      ${releases.join('; ')}`,
    `BROKERS      ${size.brokers}`,
    ...sizeLines(size),
  ];
}

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', title, ...lines.map((line) => `  ${line}`)];

function featureLines({ missingFeatures }: MoveReport, isWide: boolean): string[] {
  return missingFeatures.flatMap(({ feature, usedBy, remedy }) => {
    const shown = isWide ? usedBy : usedBy.slice(0, usersShownMax);
    const more = shown.length < usedBy.length ? ` and ${usedBy.length - shown.length} more` : '';
    return [`${feature}: ${shown.join(', ')}${more}`, `  ${remedy}`];
  });
}

function settingLines({ settings }: MoveReport, kind: SettingFinding['kind'], hasReasons: boolean): string[] {
  const found = settings.filter((finding) => finding.kind === kind);
  if (hasReasons)
    return found.map(({ name, of, where, reason }) => `${name} (${listed(of, where)}): ${reason}`);
  return found.length === 0 ? [] : [[...new Set(found.map(({ name }) => name))].join(', ')];
}

function conclusion({ result, ways }: MoveReport): string {
  if (result === 'ready') return 'Ready: a way fits, and the check found no obstacle.';
  if (result === 'incomplete')
    return 'Incomplete: the check found no obstacle, but lacks facts that a move depends on.';
  return ways.every(({ fits }) => fits === 'no')
    ? 'Blocked: no way fits this cluster as it is.'
    : 'Blocked: first replace the features that Caudal lacks, and the settings that it rejects.';
}

export function reportText(report: MoveReport, isWide: boolean): string {
  // Most people should move with a mirror. Programs may rely on the order of the report, so only the text changes it.
  const mirrorFirst = report.ways.toSorted(
    (one, other) => Number(other.way === 'mirror') - Number(one.way === 'mirror'),
  );
  const ways = mirrorFirst.flatMap(({ way, fits, notes }) => [
    `${wayTitles[way]}: ${fitTexts[fits]}`,
    ...notes.map((note) => `  ${note}`),
  ]);
  const lines = [
    ...headLines(report),
    ...section('Features that Caudal lacks', featureLines(report, isWide)),
    ...section('Settings that Caudal rejects', settingLines(report, 'rejected', true)),
    ...section('Settings with another default in Caudal', settingLines(report, 'other-default', true)),
    ...section('Settings without an effect in Caudal', settingLines(report, 'ignored', isWide)),
    ...section(
      'Settings that were not checked, because Kafka hides their values',
      settingLines(report, 'hidden', isWide),
    ),
    ...section(
      'Not read',
      report.unread.map(({ what, reason }) => `${what}: ${reason}`),
    ),
    ...section('Ways (see docs/migrate/migration.md)', ways),
    ...section('What you can do', report.alternatives),
    '',
    conclusion(report),
    'The check cannot see JAAS files, certificates, or the settings of nodes that are only controllers.',
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}
