// The report and the verdict as tagged fields of BrokerHeartbeat and its answer. Apache Kafka and older releases
// skip them. Readers ignore further bytes and unknown codes, so a later release can add both. A field that cannot
// be read counts as absent: the heartbeat itself must still work.

import { type BrokerId, brokerId } from '../../../common/base/brand.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Reader, type UnknownTag } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { HealthReport } from './health-report.ts';
import {
  emptyVerdict,
  findingOutcomes,
  type HealthFinding,
  type HealthVerdict,
  isProbing,
  sicknessCauses,
} from './health-verdict.ts';

const healthTag = 10_010;
const diskFaults = [undefined, 'full-disk', 'failed-disk'] as const;

function field(write: (writer: Writer) => void): UnknownTag {
  const writer = new Writer(128);
  write(writer);
  return { tag: healthTag, bytes: writer.toBytes() };
}

function valueIn<Value>(
  tags: readonly UnknownTag[] | undefined,
  read: (reader: Reader) => Value,
): Value | undefined {
  const found = tags?.find(({ tag }) => tag === healthTag);
  try {
    return found && read(new Reader(found.bytes));
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return undefined;
  }
}

function writeList<Item>(writer: Writer, items: readonly Item[], write: (item: Item) => void): void {
  writer.compactArrayLength(items.length);
  for (const item of items) write(item);
}

const readList = <Item>(reader: Reader, read: () => Item): Item[] =>
  Array.from({ length: reader.compactArrayLength() }, read);

const writeIds = (writer: Writer, ids: readonly BrokerId[]): void =>
  writeList(writer, ids, (id) => writer.int32(id));

const readIds = (reader: Reader): BrokerId[] => readList(reader, () => brokerId(reader.int32()));

function writeFindings(writer: Writer, findings: readonly HealthFinding[]): void {
  writeList(writer, findings, (finding) => {
    const { forMs, measuredMs, usualMs, waitMs = 0 } = finding;
    writer.int32(finding.broker);
    writer.int8(sicknessCauses.indexOf(finding.cause));
    writer.int8(findingOutcomes.indexOf(finding.outcome));
    for (const ms of [forMs, measuredMs, usualMs, waitMs]) writer.float64(ms);
    writeIds(writer, finding.peers);
  });
}

function readFindings(reader: Reader): HealthFinding[] {
  // The status prints these figures, and sends them as integers.
  const readMs = (): number => {
    const ms = Math.round(reader.float64());
    return Number.isSafeInteger(ms) ? ms : 0;
  };
  return readList(reader, () => {
    const broker = brokerId(reader.int32());
    const cause = sicknessCauses[reader.int8()];
    const outcome = findingOutcomes[reader.int8()] ?? 'reported';
    const figures = { forMs: readMs(), measuredMs: readMs(), usualMs: readMs(), waitMs: readMs() };
    const peers = readIds(reader);
    return cause === undefined ? [] : [{ broker, cause, outcome, ...figures, peers }];
  }).flat();
}

export const reportField = ({ awakeMs, disk, diskFault, links, findings }: HealthReport): UnknownTag =>
  field((writer) => {
    writer.float64(awakeMs);
    writer.bool(disk !== undefined);
    if (disk !== undefined) for (const ms of [disk.pendingMs, disk.syncMs, disk.idleMs]) writer.float64(ms);
    writer.int8(diskFaults.indexOf(diskFault));
    writeList(writer, links, ({ broker, silentMs }) => {
      writer.int32(broker);
      writer.float64(silentMs);
    });
    writeFindings(writer, findings);
  });

export const reportIn = (tags: readonly UnknownTag[] | undefined): HealthReport | undefined =>
  valueIn(tags, (reader) => ({
    awakeMs: reader.float64(),
    disk: reader.bool()
      ? { pendingMs: reader.float64(), syncMs: reader.float64(), idleMs: reader.float64() }
      : undefined,
    diskFault: diskFaults[reader.int8()],
    links: readList(reader, () => ({ broker: brokerId(reader.int32()), silentMs: reader.float64() })),
    findings: readFindings(reader),
  }));

/** The verdict of a healthy cluster needs no field. */
export function verdictFields(verdict: HealthVerdict): UnknownTag[] {
  if (verdict.findings.length === 0 && !isProbing(verdict)) return [];
  return [
    field((writer) => {
      writeFindings(writer, verdict.findings);
      writer.bool(verdict.probesDisks);
      writeIds(writer, verdict.probedBrokers);
    }),
  ];
}

export const verdictIn = (tags: readonly UnknownTag[] | undefined): HealthVerdict =>
  valueIn(tags, (reader) => ({
    findings: readFindings(reader),
    probesDisks: reader.bool(),
    probedBrokers: readIds(reader),
  })) ?? emptyVerdict;
