// Tests that Kafka's metadata-quorum tool can describe the quorum, and that it adds and removes voters. The nodes run on real disks and
// sockets.

import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Uuid } from '../../../common/base/brand.ts';
import { type Voter, VoterSet } from '../../../broker/core/raft/voter-set.ts';
import { emptyImage } from '../../../broker/core/metadata/image.ts';
import { snapshotName } from '../../../broker/host/metadata-log/metadata-snapshot.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { portsFor } from '../../../broker/process/adaptors.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { type RunningNode, startQuorumNode } from '../../sim/quorum/start-quorum-node.ts';

const skip = await skipWithout('java');
const host = '127.0.0.1';

describe('the metadata-quorum tool', { skip }, () => {
  let folder: string;
  let tools: OfficialTools;
  let nodes: readonly Voter[];
  const running: RunningNode[] = [];

  before(async () => {
    folder = await temporaryFolder('quorum');
    tools = await OfficialTools.start();
    const ports = await Promise.all([reservePort(), reservePort()]);
    nodes = ports.map((port, at) => ({
      id: at + 1,
      directoryId: `directory-of-node-00${at + 1}A` as Uuid,
      endpoints: [{ name: 'CONTROLLER', host, port }],
    }));
    for (const self of nodes)
      running.push(
        await startQuorumNode({
          ports: portsFor(silentLogger),
          folder: `${folder}/node-${self.id}`,
          self,
          listen: self.endpoints[0]!,
          first: new VoterSet(self.id === 1 ? [self] : []),
          bootstrap: nodes[0]!.endpoints,
          onError: (error) => assert.fail(error),
        }),
      );
  });
  after(async () => {
    for (const node of running) await node.stop();
    await tools.close();
    await removeFolder(folder);
  });

  async function run(...words: readonly string[]): Promise<string> {
    const address = `${host}:${nodes[0]!.endpoints[0]!.port}`;
    const { exit, stdout, stderr } = await tools.run('metadata-quorum', [
      '--bootstrap-controller',
      address,
      ...words,
    ]);
    assert.equal(exit, 0, `${stdout}${stderr}`);
    return stdout;
  }

  test('describes the leader, the voters and the observers', async () => {
    const status = await run('describe', '--status');
    assert.match(status, /LeaderId:\s+1\n/);
    assert.match(status, /CurrentVoters:.*"id": 1, "directoryId": "directory-of-node-001A"/);
    const replication = await run('describe', '--replication');
    assert.match(replication, /^1\s+directory-of-node-001A\s+\d+\s+0\s+\d+\s+\d+\s+Leader/m);
    assert.match(replication, /^2\s+directory-of-node-002A\s+\d+\s+0\s+\d+\s+\d+\s+Observer/m);
  });

  test('adds and removes a voter', async () => {
    const [, second] = nodes as [Voter, Voter];
    const data = join(folder, 'kafka-2');
    await mkdir(data);
    await writeFile(
      join(data, 'meta.properties'),
      `version=1\ncluster.id=x\nnode.id=2\ndirectory.id=${second.directoryId}\n`,
    );
    const address = `CONTROLLER://${host}:${second.endpoints[0]!.port}`;
    const settings = {
      'node.id': '2',
      'process.roles': 'controller',
      'log.dirs': data,
      'controller.listener.names': 'CONTROLLER',
      listeners: address,
      'advertised.listeners': address,
      'controller.quorum.bootstrap.servers': `${host}:${nodes[0]!.endpoints[0]!.port}`,
    };
    const file = join(folder, 'node-2.properties');
    await writeFile(
      file,
      Object.entries(settings)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    );
    await run('--command-config', file, 'add-controller');
    const { raft } = running[0]!.node;
    assert.ok(raft.voters.has(second));
    const key = ['--controller-id', '2', '--controller-directory-id', second.directoryId];
    await run('remove-controller', ...key);
    assert.ok(raft.voters.isRemoved(second));
  });

  test('DumpLogSegments reads a snapshot with the voters', async () => {
    const { node, log } = running[0]!;
    await node.snapshot(emptyImage, log.endOffset);
    const file = `${log.tools.folder}/${snapshotName(log.snapshot!)}`;
    const { exit, stdout, stderr } = await tools.run('dump-log', [
      '--cluster-metadata-decoder',
      '--files',
      file,
    ]);
    assert.equal(exit, 0, `${stdout}${stderr}`);
    assert.match(stdout, /KRaftVersion \{"version":0,"kRaftVersion":1\}/);
    assert.match(stdout, /KRaftVoters \{"version":0,"voters":\[\{"voterId":1,/);
  });
});
