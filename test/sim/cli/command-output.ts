/** Captures the text of a command that runs in the process of a simulation. */
import { mock } from 'node:test';

/** Returns what a command prints on a stream. The test runner writes bytes to stdout, and these pass. */
export async function outputOf(
  command: () => Promise<unknown>,
  stream: NodeJS.WriteStream = process.stdout,
): Promise<string> {
  const pass = stream.write.bind(stream);
  let text = '';
  const writes = mock.method(stream, 'write', (chunk: string | Uint8Array) => {
    if (typeof chunk !== 'string') return pass(chunk);
    text += chunk;
    return true;
  });
  await command().finally(() => writes.mock.restore());
  return text;
}
