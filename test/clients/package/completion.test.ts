// Completion in real shells. bash and zsh get the keys on a terminal, and the test reads the line that they then run.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { CommandProcess } from '../../support/command-process.ts';
import { skipWithoutPackages } from '../../support/programs/debian-package.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, removeFolder, run, temporaryFolder } from '../../support/process.ts';
import { root } from '../../support/repository.ts';

const home = await temporaryFolder('completion');
after(() => removeFolder(home));
const cwd = join(home, 'work');
await mkdir(join(cwd, 'brokers'), { recursive: true });
await writeFile(join(cwd, 'broker.yaml'), '');
await writeFile(join(cwd, 'client.properties'), '');
const env = { PATH: `${join(root, 'bin')}:${process.env['PATH']}`, HOME: home, TERM: 'vt100' };

/** The text before Tab, and the text after it. */
const lines = [
  ['caudal top', 'caudal topic'],
  ['caudal topic cr', 'caudal topic create'],
  ['caudal topic create orders --parti', 'caudal topic create orders --partitions'],
  ['caudal topic ls --bootstrap-server a:1 -o ya', 'caudal topic ls --bootstrap-server a:1 -o yaml'],
  ['caudal produce orders --compression=zs', 'caudal produce orders --compression=zstd'],
  ['caudal group list --command-config cl', 'caudal group list --command-config client.properties'],
  ['caudal broker --data-dir br', 'caudal broker --data-dir brokers'],
  ['caudal broker --data-dir=br', 'caudal broker --data-dir=brokers'],
  ['caudal completion fi', 'caudal completion fish'],
  // The name of a topic is neither a file nor a command.
  ['caudal consume cl', 'caudal consume cl'],
] as const;

const withoutSlash = (line: string): string => line.replace(/\/$/, '');

/** Types each line with a Tab into an interactive shell. Then `echo` is put before the line, so the shell prints it. */
async function completedOnTerminal(shellCommand: string, setup: string): Promise<string[]> {
  const onTerminal = 'import pty, sys; pty.spawn(sys.argv[1:])';
  const child = spawn('python3', ['-c', onTerminal, ...shellCommand.split(' ')], {
    cwd,
    env: { ...process.env, ...env },
  });
  const shell = new CommandProcess(child, shellCommand, 3 * patienceMs);
  const printed = (): string[] => shell.out.flatMap((line) => /LINE=(caudal.*)$/.exec(line)?.[1] ?? []);
  child.stdin.write(`${setup}; echo SET''UP\n`);
  await shell.until(() => shell.out.some((line) => line.includes('SETUP')));
  child.stdin.write(lines.map(([typed]) => `${typed}\t\x01echo LI''NE=\n`).join(''));
  await shell.until(() => printed().length === lines.length);
  child.stdin.write('exit\n');
  await shell.ended;
  return printed().map(withoutSlash);
}

const withoutZsh = await skipWithoutPackages('zsh');
const withoutFish = await skipWithoutPackages('fish');
const expected = lines.map(([, completed]) => completed);

test('bash completes commands, options, their values, files and folders', async () => {
  const setup = 'eval "$(caudal completion bash)"';
  assert.deepEqual(await completedOnTerminal('bash --norc --noprofile -i', setup), expected);
});

test('zsh completes them', { skip: withoutZsh }, async () => {
  const setup = 'bindkey -e; autoload compinit; compinit -u -D; eval "$(caudal completion zsh)"';
  assert.deepEqual(await completedOnTerminal('zsh -f -i', setup), expected);
});

test('fish completes them', { skip: withoutFish }, async () => {
  const script = 'caudal completion fish | source; for line in $argv; complete -C $line; echo END; end';
  const typed = lines.map(([line]) => line);
  const { stdout } = await mustRun('fish', ['-c', script, ...typed], { cwd, env, timeoutMs: 3 * patienceMs });
  const answers = stdout.toString().split('END\n');
  const completed = typed.map((line, index) => {
    const word = line.split(' ').at(-1)!;
    // fish also lists candidates that only contain the word.
    const matching = answers[index]!.split('\n').filter((candidate) => candidate.startsWith(word));
    const words = matching.map((candidate) => withoutSlash(candidate.split('\t')[0]!));
    return line.slice(0, -word.length) + (words.join('|') || word);
  });
  assert.deepEqual(completed, expected);
  assert.match(answers[1]!, /^create\tcreate /m);
});

test('an unknown shell is wrong usage, and the message names the known ones', async () => {
  const { code, stderr } = await run('caudal', ['completion', 'csh'], { env, timeoutMs: patienceMs });
  assert.equal(code, 2);
  assert.match(stderr, /bash, zsh, fish/);
});
