// Converts the errors of Node to those of the disk port.

import { DiskError, type DiskErrorCode } from '../../common/port/disk.ts';

const codeOfErrno = new Map<string, DiskErrorCode>([
  ['ENOENT', 'not-found'],
  ['EEXIST', 'exists'],
  ['ENOTEMPTY', 'exists'],
  ['ENOSPC', 'no-space'],
  ['EDQUOT', 'no-space'],
  ['EACCES', 'permission'],
  ['EPERM', 'permission'],
  ['EROFS', 'permission'],
  ['EIO', 'io'],
  ['EMFILE', 'too-many-open-files'],
  ['ENFILE', 'too-many-open-files'],
  ['ENOTDIR', 'not-a-directory'],
]);

export function errnoOf(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error)) return undefined;
  // `rmSync` has no code for this error.
  if (error.code === '' && error.message.includes('Too many open files')) return 'EMFILE';
  return typeof error.code === 'string' ? error.code : undefined;
}

/** Returns the error to throw instead of `error`. A programmer error is returned unchanged. */
export function diskErrorOf(path: string, error: unknown): Error {
  if (error instanceof DiskError) return error;
  const errno = errnoOf(error);
  if (!(error instanceof Error) || errno === undefined || !/^E[A-Z0-9]+$/.test(errno)) {
    return error instanceof Error ? error : new Error(String(error));
  }
  return new DiskError(codeOfErrno.get(errno) ?? 'other', path, error.message);
}

/** Runs `call`. Its errors are converted with `diskErrorOf`. */
export function withDiskErrors<T>(path: string, call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw diskErrorOf(path, error);
  }
}

/** Returns a promise for a call of node:fs with a callback, which runs in the thread pool. */
export function callInThreadPool<T>(
  path: string,
  start: (done: (error: Error | null, result?: T) => void) => void,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    try {
      start((error, result) => {
        if (error === null || error === undefined) resolve(result as T);
        else reject(diskErrorOf(path, error));
      });
    } catch (error) {
      reject(diskErrorOf(path, error));
    }
  });
}
