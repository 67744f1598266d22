/**
 * `docker build .`: the native packages are those of the target platform, and a missing one fails the build. The image for the other
 * processor is not run here: its last stage needs an emulator and its own base image.
 */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, suite, test } from 'node:test';
import { docker, type DockerEngine, skipWithoutDocker } from '../../support/programs/docker-engine.ts';
import { skipWithoutPlugin } from '../../support/programs/docker-plugins.ts';
import { baseImage } from '../../support/programs/images.ts';
import { run } from '../../support/process.ts';
import { root } from '../../support/repository.ts';
import { buildArguments } from '../../../scripts/image.ts';
import { engineWithImage, imageTimeoutMs } from './test-image.ts';
import { isLongForm } from '../../support/length.ts';

const building = { cwd: root, timeoutMs: 600_000 };
/** Docker's name, npm's name, and the field `e_machine` of an ELF file. */
const [otherPlatform, otherCpu, otherMachine] =
  process.arch === 'x64' ? ['linux/arm64', 'arm64', 183] : ['linux/amd64', 'x64', 62];

test('the image of the examples has the same base image', async () => {
  const text = await readFile(join(root, 'examples/kubernetes/app/Dockerfile'), 'utf8');
  assert.equal(/^FROM (.+)/m.exec(text)?.[1], baseImage);
});

const skip = (await skipWithoutDocker()) || (await skipWithoutPlugin('buildx'));

// In CI, the other files of this folder build the image for this processor.
if (isLongForm)
  suite('docker build', { skip, timeout: imageTimeoutMs }, () => {
    let engine: DockerEngine;

    before(async () => {
      engine = await engineWithImage();
    });

    after(() => engine?.stop());

    test(`a build for ${otherPlatform} stages the native packages of that platform, and no others`, async () => {
      const tag = 'caudal-test:other-packages';
      const target = ['--platform', otherPlatform, '--target', 'packages', '--tag', tag];
      await docker(['buildx', 'build', ...buildArguments(), ...target, '.'], building);
      // The stage itself has the programs of this machine.
      const script = `for (const file of fs.globSync('**/*.node').sort())
      console.log(path.dirname(file), fs.readFileSync(file).readUInt16LE(18))`;
      const { stdout } = await docker([
        'run',
        '--rm',
        '-w',
        '/staged/node_modules',
        tag,
        'node',
        '-e',
        script,
      ]);
      assert.deepEqual(
        stdout.toString().trimEnd().split('\n'),
        ['@antoniomuso/lz4-napi', '@napi-rs/snappy', '@node-rs/crc32'].map(
          (name) => `${name}-linux-${otherCpu}-gnu ${otherMachine}`,
        ),
      );
    });

    for (const name of ['@antoniomuso/lz4-napi', '@napi-rs/snappy', '@node-rs/crc32'])
      test(`the build fails without the native package of ${name}`, async () => {
        const dockerfile = await readFile(join(root, 'Dockerfile'), 'utf8');
        const removal = `rm -r /opt/caudal/node_modules/${name}-linux-*`;
        const input = dockerfile.replace(/^RUN (?=bash .*install\.sh)/m, `RUN ${removal} && `);
        const command = ['build', ...buildArguments(), '--file', '-', '.'];
        const { code, stdout, stderr } = await run('docker', command, { ...building, input });
        assert.equal(code, 1);
        assert.match(`${stdout.toString()}${stderr}`, new RegExp(`Cannot find module '${name}-`));
      });
  });
