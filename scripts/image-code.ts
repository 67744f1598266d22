/** Caudal's own files in the image. `node scripts/image-code.ts FOLDER` is a step of the Dockerfile, after the build. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { kafkaToolNames, missingKafkaTools } from '../cli/kafka-tools/names.ts';

const copied = ['dist', 'bin/caudal', 'image', 'package.json', 'LICENSE'];

function stageCode(root: string, target: string): void {
  for (const path of copied) cpSync(join(root, path), join(target, path), { recursive: true });
  // image/install.sh makes a command for each. A missing tool only names the command that replaces it.
  const tools = [...kafkaToolNames, ...Object.keys(missingKafkaTools)];
  writeFileSync(join(target, 'image/kafka-tools.txt'), `${tools.join('\n')}\n`);
}

if (import.meta.main) stageCode(process.cwd(), process.argv[2]!);
