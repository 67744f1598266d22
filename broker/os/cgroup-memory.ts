// Reads the lowest memory limit of the cgroup of this process and of its parents. Node reads only the own group, but systemd often
// limits a slice. In version 2, the parents outside of a container cannot be seen. In version 1, `memory.stat` includes them.

import { readFileSync } from 'node:fs';

export interface CgroupLimit {
  readonly bytes: number;
  /** The folder of the group with that limit. Only for version 2. */
  readonly folder?: string;
}

const noLimit: CgroupLimit = { bytes: Infinity };

/** A missing or forbidden file is empty. Other errors, such as a lack of descriptors, must not look like a missing limit. */
function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (['ENOENT', 'EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}

const fieldOf = (stat: string, name: string): number =>
  Number(new RegExp(`^${name} (\\d+)`, 'm').exec(stat)?.[1] ?? 0);

export class CgroupMemory {
  readonly #processFolder: string;
  /** `root` is the group that the mount shows. A container without a cgroup namespace has its own group there. */
  readonly #mounts: readonly { root: string; point: string; isVersion1: boolean }[];

  /** The constructor and all methods throw the errors of the file system. */
  constructor(processFolder = '/proc/self') {
    this.#processFolder = processFolder;
    const pattern = /^(?:\S+ ){3}(\S+) (\S+) .* - (?:cgroup2 |(cgroup) .*[ ,]memory\b)/gm;
    this.#mounts = Array.from(textOf(`${processFolder}/mountinfo`).matchAll(pattern), (line) => ({
      root: line[1]!.replace(/\/$/, '').replaceAll('\\134', '\\'),
      point: line[2]!,
      isVersion1: line[3] !== undefined,
    }));
  }

  limit(): CgroupLimit {
    const membership = textOf(`${this.#processFolder}/cgroup`);
    const inVersion1 = /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m.exec(membership)?.[1];
    const group = inVersion1 ?? /^0::(.*)$/m.exec(membership)?.[1];
    const mount = this.#mounts.findLast(
      ({ root, isVersion1 }) =>
        isVersion1 === (inVersion1 !== undefined) && `${group}/`.startsWith(`${root}/`),
    );
    if (group === undefined || mount === undefined) return noLimit;
    const names = group.slice(mount.root.length).match(/[^/]+/g) ?? [];
    // The process is outside of its cgroup namespace.
    if (names[0] === '..') return noLimit;
    const folderAt = (depth: number): string => [mount.point, ...names.slice(0, depth)].join('/');
    if (mount.isVersion1) {
      const stat = textOf(`${folderAt(names.length)}/memory.stat`);
      return { bytes: fieldOf(stat, 'hierarchical_memory_limit') || Infinity };
    }
    let lowest = noLimit;
    // Of equal limits, that of the parent is reached first.
    for (let depth = 0; depth <= names.length; depth++)
      for (const file of ['memory.max', 'memory.high']) {
        const bytes = Number(textOf(`${folderAt(depth)}/${file}`)) || Infinity;
        if (bytes < lowest.bytes) lowest = { bytes, folder: folderAt(depth) };
      }
    return lowest;
  }
}

/** The memory of a group of version 2 that the kernel cannot reclaim. It is 0 if the group does not tell. */
export function unreclaimableBytes(folder: string): number {
  const stat = textOf(`${folder}/memory.stat`);
  const sumOf = (...names: string[]): number => names.reduce((sum, name) => sum + fieldOf(stat, name), 0);
  // Linux before 5.18 has only the parts. The reclaimable part grows with the page cache.
  const kernelBytes = Math.max(
    sumOf('kernel') - sumOf('slab_reclaimable'),
    sumOf('kernel_stack', 'pagetables', 'percpu', 'slab_unreclaimable'),
  );
  return sumOf('anon', 'shmem', 'sock') + kernelBytes;
}
