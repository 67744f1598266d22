/** Reads a new password from a file, a pipe or the terminal. It is never an argument, because other users of a machine can see those. */
import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';

import { decodeText } from '../../common/base/text/text-decoding.ts';
import { readPasswordFile } from '../../common/os/text-file.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';

async function typedTwice(): Promise<string> {
  const withoutEcho = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({
    input: process.stdin,
    output: withoutEcho,
    terminal: true,
    historySize: 0,
  });
  const lines = terminal[Symbol.asyncIterator]();
  const ask = async (prompt: string): Promise<string> => {
    process.stderr.write(prompt);
    const line = await lines.next();
    process.stderr.write('\n');
    if (line.done === true) throw new CommandError('nothing was changed');
    return line.value;
  };
  try {
    const password = await ask('Password: ');
    if ((await ask('The same password again: ')) !== password) throw new CommandError('the passwords differ');
    return password;
  } finally {
    terminal.close();
  }
}

async function passwordOf(file: string | undefined): Promise<string> {
  if (file !== undefined) return readPasswordFile(file);
  if (process.stdin.isTTY) return typedTwice();
  return decodeText(await buffer(process.stdin)).replace(/\n+$/, '');
}

export async function readNewPassword(file: string | undefined): Promise<string> {
  const password = await passwordOf(file);
  if (password === '')
    throw new UsageError('the password is empty; give it on stdin or with --password-file');
  if (password.includes('\n')) throw new UsageError('the password has several lines');
  return password;
}
