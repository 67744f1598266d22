/** A terminal for tests of questions. */
import { commandFile } from '../../support/package/caudal-command.ts';
import { run } from '../../support/process.ts';

/** Runs the command on a terminal, and types each answer after its prompt. */
export async function onTerminal(
  broker: { readonly bootstrap: string },
  line: string,
  dialogue: readonly (readonly [prompt: string, answer: string])[],
): Promise<string> {
  const script = `
import json, os, pty, sys
pid, terminal = pty.fork()
if pid == 0: os.execv(sys.argv[2], sys.argv[2:])
seen = b''
for prompt, answer in json.loads(sys.argv[1]):
    while prompt.encode() not in seen: seen += os.read(terminal, 4096)
    os.write(terminal, answer.encode() + b'\\r')
try:
    while chunk := os.read(terminal, 4096): seen += chunk
except OSError: pass
sys.stdout.buffer.write(seen)`;
  const args = ['-c', script, JSON.stringify(dialogue), process.execPath, commandFile, ...line.split(' ')];
  return (
    await run('python3', args, { env: { CAUDAL_BOOTSTRAP_SERVERS: broker.bootstrap } })
  ).stdout.toString();
}
