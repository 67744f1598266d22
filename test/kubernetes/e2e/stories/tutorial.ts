/**
 * Follows the Kubernetes part of docs/start/tutorial.md with the commands of the page, and compares their output with the page. The platform of
 * the tests takes the place of kind, and the stories share one operator.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import {
  assertShown,
  kubernetesPart,
  lastCount,
  readCount,
  Steps,
  untilShown,
} from '../../../clients/examples/tutorial/page.ts';
import { CommandProcess } from '../../../support/command-process.ts';
import { assertServesPage } from '../../../support/console/page.ts';
import { kubernetesTools } from '../../../support/kubernetes/tools.ts';
import { patienceMs } from '../../../support/patience.ts';
import { stopChild } from '../../../support/process.ts';
import { exampleImage } from '../example-image.ts';
import type { Kube } from '../kube.ts';
import { givenExampleImage, skipWithoutExampleImage } from '../platform.ts';
import { blockOf, commandOf, UserShell } from '../shell.ts';
import type { StoryPlatform } from '../story-platform.ts';
import { page as kubernetesPage } from './examples.ts';

const skip = await skipWithoutExampleImage();
/** Replaces the namespace of the page, which a person may use on the same cluster. */
const namespace = 'caudal-e2e-tutorial';

export function describeTutorial(shared: StoryPlatform): void {
  describe('the tutorial', { concurrency: false, skip }, () => {
    const steps = new Steps(kubernetesPart.replaceAll(/(?<=-n |namespace |bootstrap\.)tutorial/g, namespace));
    let kube: Kube;
    let shell: UserShell;

    before(async () => {
      kube = shared.kube(namespace);
      shell = await UserShell.open(shared.optionsOf(namespace));
    });
    after(() => shell?.close());

    async function follow(words: string): Promise<void> {
      const step = steps.next(words);
      assertShown(await shell.run(step.commands), step);
    }

    /** For a step that only looks at a state which takes a moment to come. */
    async function followUntilShown(words: string, varying: RegExp): Promise<void> {
      const step = steps.next(words);
      await untilShown(() => shell.run(step.commands), step, varying);
    }

    const logOf = (name: string): Promise<string> => kube.kubectl(['logs', `deployment/${name}`]);

    /** Waits until the consumer has read five more rounds of the producer. None of its lines may report a payment out of order. */
    async function assertInOrder(): Promise<void> {
      const count = lastCount(await logOf('consumer')) + 100;
      const hasRead = async (): Promise<string> => String(lastCount(await logOf('consumer')) >= count);
      await untilShown(hasRead, { commands: `the consumer has read ${count} payments`, shown: 'true' });
      assert.doesNotMatch(await logOf('consumer'), /, [1-9]\d* out of order/);
    }

    test('it builds the images and installs the operator as the other stories do', () => {
      const { commands } = steps.next('make example-image');
      assert.match(commands, new RegExp(`^kind load docker-image \\S+ ${exampleImage} `, 'm'));
      assert.equal(steps.next('helm install').commands, blockOf(kubernetesPage, 'Install').trim());
    });

    test('the consumer reads the payments of the producer', async () => {
      await follow('cluster.yaml');
      const [apply = '', wait = ''] = steps.next('programs.yaml').commands.split('\n');
      const renamed = `${apply} --dry-run=client -o yaml | sed 's|${exampleImage}|${givenExampleImage}|' | kubectl apply -f -`;
      await shell.run(givenExampleImage === '' ? apply : renamed);
      await shell.run(wait);
      await followUntilShown('logs', readCount);
    });

    test('the order holds while a broker is replaced', async () => {
      await follow('delete pod');
      await kube.wait('create', 'pod/main-1-0');
      await kube.wait('condition=Ready', 'pod/main-1-0');
      await followUntilShown('get brokercluster', /101s/g);
      await assertInOrder();
      await followUntilShown('logs', readCount);
    });

    test('the group shows its lag, and the console answers through port-forward', async () => {
      await follow('--replicas=0');
      await followUntilShown('get consumergroup', /480|2m30s/g);
      // With an empty local port, kubectl takes a free one.
      const [, ...args] = steps
        .next('port-forward')
        .commands.replace(/ 8080$/, ' :8080')
        .split(' ');
      const env = { ...process.env, KUBECONFIG: shared.environment.kubeconfig };
      await kube.wait('condition=Available', 'deployment/main-console');
      const child = spawn(join(await kubernetesTools(), 'kubectl'), args, { env });
      const forward = new CommandProcess(child, 'port-forward', patienceMs);
      try {
        await forward.until(() => forward.out.length > 0);
        await assertServesPage(`http://${/127\.0\.0\.1:\d+/.exec(forward.out[0]!)?.[0]}/`);
      } finally {
        await stopChild(child, 'SIGINT');
      }
    });

    test('the order holds through a fold', async () => {
      await follow('patch topic');
      await follow('--replicas=1');
      await followUntilShown('logs', readCount);
      await assertInOrder();
    });

    test('the namespace is deleted, and no step of the page is left', async () => {
      await follow('delete namespace');
      const [uninstall = ''] = steps.next('helm uninstall').commands.split('\n');
      // The last stories run this command of the other page.
      assert.equal(commandOf(kubernetesPage, 'Remove', uninstall), uninstall);
      steps.assertAllTaken();
    });
  });
}
