// Counts what a store reads, writes and lists on a simulated disk, by the names of the files.

import type { SimDisk } from '../../sim/world/sim-disk.ts';

export interface DiskTraffic {
  readBytes: number;
  writtenBytes: number;
  largestWriteBytes: number;
  listedNames: number;
}

/** The result grows from now on. It leaves out the files that are open already. */
export function watchTraffic(disk: SimDisk, paths: RegExp): DiskTraffic {
  const traffic = { readBytes: 0, writtenBytes: 0, largestWriteBytes: 0, listedNames: 0 };
  const open = disk.open.bind(disk);
  const list = disk.list.bind(disk);
  const onRead = (bytes: number): number => {
    traffic.readBytes += bytes;
    return bytes;
  };
  disk.list = (path) => {
    const entries = list(path);
    traffic.listedNames += entries.length;
    return entries;
  };
  disk.open = (path, mode) => {
    const file = open(path, mode);
    if (!paths.test(path)) return file;
    const read = file.read.bind(file);
    const readSync = file.readSync.bind(file);
    const writeSync = file.writeSync.bind(file);
    file.read = async (into, position) => onRead(await read(into, position));
    file.readSync = (into, position) => onRead(readSync(into, position));
    file.writeSync = (buffers, position) => {
      const bytes = buffers.reduce((sum, { length }) => sum + length, 0);
      traffic.writtenBytes += bytes;
      traffic.largestWriteBytes = Math.max(traffic.largestWriteBytes, bytes);
      writeSync(buffers, position);
    };
    return file;
  };
  return traffic;
}
