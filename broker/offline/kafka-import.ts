// `caudal import-kafka-logs` on the adaptors of common/os. It prints imported topics to stdout and skipped ones to stderr. The exit
// code is 0 only if all user topics were imported.

import { resolve } from 'node:path';

import { KafkaImportError } from '../kafka-import/import-error.ts';
import { importKafkaFolder, type KafkaImportReport } from '../kafka-import/kafka-import.ts';
import { createLogger } from '../../common/telemetry/logs.ts';
import { portsFor } from '../process/adaptors.ts';
import { reportStartError } from '../process/start-error.ts';

export interface KafkaImportArguments {
  readonly source: string;
  readonly dataDir: string;
}

export async function runKafkaImport({ source, dataDir }: KafkaImportArguments): Promise<void> {
  const logger = createLogger({ level: 'warn' });
  const { disk, crc32c, compression, clock, random } = portsFor(logger);
  try {
    const paths = { source: resolve(source), target: resolve(dataDir) };
    tell(await importKafkaFolder({ disk, crc32c, compression, clock, random, logger, ...paths }), dataDir);
  } catch (error) {
    logger.flush();
    if (!(error instanceof KafkaImportError)) return reportStartError(error);
    process.stderr.write(`caudal: ${error.message}\n`);
    process.exitCode = 1;
  }
}

function tell(report: KafkaImportReport, dataDir: string): void {
  const { topics, leftOut, passedOver, clusterId } = report;
  for (const { name, partitions } of topics)
    process.stdout.write(`imported ${name}, partitions: ${partitions}\n`);
  if (report.convertedSegments > 0)
    process.stdout.write(`segments converted from the formats 0 and 1: ${report.convertedSegments}\n`);
  for (const { name, reason } of leftOut) process.stderr.write(`left out ${name}: ${reason}\n`);
  for (const [what, count] of passedOver) process.stderr.write(`left out ${count} ${what}\n`);
  process.stdout.write(
    `${topics.length} topics, ${report.bytes} bytes, of cluster ${clusterId}; ` +
      `serve them with: caudal broker --data-dir ${dataDir}\n`,
  );
  if (leftOut.some(({ internal }) => !internal)) process.exitCode = 1;
}
