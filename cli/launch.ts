/** Entry point of the built command, dist/caudal.js. It runs `main.ts` from the bundle. */
import { BundleLoader } from './bundle-loader.ts';

/** The build replaces it with the name of the file that has `main.ts`. */
declare const mainFileOfBundle: string;

/** A broker changes flags of V8 right after this time (broker/os/heap.ts). Code that is stored later would not fit the next start. */
const storeAfterMs = 1_000;

const isBroker = process.argv[2] === 'broker';
const loader = new BundleLoader(`${import.meta.dirname}/chunks`, isBroker ? 'broker' : 'command');

function storeAtExit(exitCode: number): void {
  // Such a run has used few of the functions that the next one needs.
  if (exitCode === 0 && !(isBroker && process.argv.includes('--help'))) loader.storeCode();
}

/** On Node 20, bin/caudal.js stays as the parent. Its pipe closes only if it is killed, and that kill was meant for this process. */
function endWithEntry(fd: number): void {
  const { Socket } = process.getBuiltinModule('node:net');
  const end = (): void => void process.kill(process.pid, 'SIGKILL');
  new Socket({ fd, writable: false }).on('error', end).on('close', end).resume().unref();
}

const entryFd = process.env['CAUDAL_ENTRY_FD'];
if (entryFd !== undefined) {
  // Children of this process do not have the pipe.
  delete process.env['CAUDAL_ENTRY_FD'];
  endWithEntry(Number(entryFd));
}

process.once('exit', storeAtExit);
setTimeout(() => {
  process.off('exit', storeAtExit);
  loader.storeCode();
}, storeAfterMs).unref();
loader.load(mainFileOfBundle);
