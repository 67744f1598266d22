/** A broker of the built bundle in a guest. Like a container of a pod, it has a cgroup inside of another one. */
import assert from 'node:assert/strict';
import { caudalCommand } from '../caudal.ts';
import { until } from '../until.ts';
import { type Guest, guestPatienceMs, quoted } from './guest.ts';

export const podGroup = '/sys/fs/cgroup/pod';
export const brokerGroup: string = `${podGroup}/broker`;

/** From `memory.stat` and `memory.events`. Sizes are in bytes. */
export type GroupMemory = Readonly<
  Record<'anon' | 'sock' | 'kernel' | 'file_dirty' | 'file_writeback' | 'oom_kill', number>
>;

export class GuestBroker {
  readonly bootstrap: string;
  readonly #guest: Guest;

  private constructor(guest: Guest) {
    this.#guest = guest;
    this.bootstrap = `${guest.address}:9092`;
  }

  static async start(guest: Guest, limitMiB: number): Promise<GuestBroker> {
    const broker = new GuestBroker(guest);
    const addresses = `--listener ${broker.bootstrap} --admin ${guest.address}:9644`;
    await guest.run(`
      mkdir -p ${brokerGroup}
      echo +memory +io > ${podGroup}/cgroup.subtree_control
      echo ${limitMiB}M > ${brokerGroup}/memory.max
      echo $$ > ${brokerGroup}/cgroup.procs
      true > /run/broker.out
      export CAUDAL_CODE_COPIES=/mnt/code NODE_COMPILE_CACHE=/mnt/code-cache TMPDIR=/mnt
      ${quoted(caudalCommand)} broker --data-dir /mnt/data ${addresses} >> /run/broker.out 2> /run/broker.log &`);
    const isReady = async (): Promise<boolean> => {
      const text = await guest.run(`cat /run/broker.out ${brokerGroup}/cgroup.events`);
      if (text.includes('populated 0')) assert.fail(`the broker has ended:\n${await broker.log()}`);
      return /\bready\b/.test(text);
    };
    await until('the broker is ready', isReady, { limitMs: guestPatienceMs, pauseMs: 1_000 });
    return broker;
  }

  log(): Promise<string> {
    return this.#guest.run('tail -n 25 /run/broker.log');
  }

  /** A broker that has run for a while is at its limit too. The kernel cannot reclaim memory while a packet arrives, and drops it. */
  async fillPageCache(): Promise<void> {
    await this.#guest.run(`
      echo $$ > ${brokerGroup}/cgroup.procs
      truncate -s $(cat ${brokerGroup}/memory.max) /mnt/hole
      cat /mnt/hole > /dev/null`);
  }

  /** The packets that found no room in a receive queue, since the boot. */
  async droppedPackets(): Promise<number> {
    return Number(/TCPRcvQDrop +(\d+)/.exec(await this.#guest.run('nstat -asz TcpExtTCPRcvQDrop'))![1]);
  }

  async memory(): Promise<GroupMemory> {
    const text = await this.#guest.run(`cd ${brokerGroup}; exec cat memory.stat memory.events`);
    const pairs = Array.from(text.matchAll(/^(\w+) (\d+)$/gm), ([, name, value]) => [name, Number(value)]);
    return Object.fromEntries(pairs) as GroupMemory;
  }

  /** Returns NaN if the broker has no such series. */
  async metric(series: string): Promise<number> {
    const text = await (await fetch(`http://${this.#guest.address}:9644/metrics`)).text();
    const line = text.split('\n').find((one) => one.startsWith(`${series} `));
    return Number(line?.slice(series.length));
  }
}
