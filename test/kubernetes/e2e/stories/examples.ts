/**
 * Runs what users apply and type: the files of examples/kubernetes, and the commands of docs/kubernetes/operator.md exactly as the page shows
 * them. Examples that need their own brokers run at the same time, in their own namespaces.
 */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerClusterStatus } from '../../../../operator/api/v1alpha1/broker-cluster.ts';
import type { ConsumerGroupStatus } from '../../../../operator/api/v1alpha1/consumer-group.ts';
import { patienceMs } from '../../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../../support/process.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { assertOrders, writtenIn } from '../../../clients/examples/orders.ts';
import { type BrokerPod, fastClass, giveAddress } from '../cloud.ts';
import { example, fileOf, longExample } from '../example-files.ts';
import { exampleImage } from '../example-image.ts';
import { scaledObjectDefinition, scaledObjects } from '../foreign-definitions.ts';
import type { Kube } from '../kube.ts';
import { OutsideClient } from '../outside-client.ts';
import { givenExampleImage, skipOnOtherClusters, skipWithoutExampleImage } from '../platform.ts';
import { bootstrapOf, brokerCluster, topic } from '../resources.ts';
import type { StoryPlatform } from '../story-platform.ts';
import { blockOf, commandOf, UserShell } from '../shell.ts';
import { Sizes } from '../sizes.ts';
import { until } from '../../../support/until.ts';

const skipElsewhere = await skipOnOtherClusters();
const skipWithoutImage = await skipWithoutExampleImage();
const skipWithoutGo = await skipWithout('go');
export const page = 'docs/kubernetes/operator.md';
const schemasPage = 'docs/kubernetes/schemas.md';
export const readme = 'examples/kubernetes/README.md';
export const shopNamespace = 'caudal-examples';
const partitions = 6;
const rolledTopic = 'rolled-orders';
const producerPods = ['--selector', 'app.kubernetes.io/name=order-producer'];

const apply = (kube: Kube, file: string): Promise<string> => kube.kubectl(['apply', '-f', fileOf(file)]);
const reasonOf = (condition: string): string => `.status.conditions[?(@.type=="${condition}")].reason`;

/** The namespace of the shop must exist. Its cluster and its topics stay. */
export function describeExamples(shared: StoryPlatform): void {
  describe('examples', { concurrency: true }, () => {
    let shop: Kube;
    let shell: UserShell;
    let outside: OutsideClient;

    before(async () => {
      shop = shared.kube(shopNamespace);
      shell = await UserShell.open(shared.optionsOf(shopNamespace));
    });
    after(() => shell?.close());

    describe('a shop', { concurrency: false }, () => {
      example(['quickstart.yaml', 'topic.yaml'], 'a broker and a topic are ready', false, async () => {
        assert.match(await shell.run(blockOf(page, 'The first topic')), /topic\.caudal\.dev\/orders /);
        const words = await shell.run(commandOf(page, 'The first topic', 'kubectl describe topic orders'));
        assert.match(words, /Created topic orders/);
        assert.match(await shell.run('kubectl get topics -o wide'), /orders/);
      });

      test('a pod produces and consumes', async () => {
        assert.match(await shell.run(blockOf(page, 'The first topic', 1)), /(?:^|\$ )100$/m);
      });

      example(['outside.yaml'], 'a client outside of Kubernetes reads what pods wrote', false, async () => {
        const restricted = 'pod-security.kubernetes.io/enforce=restricted';
        await shop.kubectl(['label', 'namespace', shopNamespace, restricted]);
        // The new listener restarts all brokers. The next test counts what the producer has written meanwhile.
        if (skipWithoutImage === false) await startProducer();
        await apply(shop, 'outside.yaml');
        // The schema registry needs a restart too, so it comes with the same one.
        await shell.run(blockOf(schemasPage, ''));
        await shop.settled('brokercluster/main');
        await shop.wait('condition=Ready', 'brokercluster/main');
        const address = await bootstrapOf(shop, 'outside');
        assert.match(address, /:30094$/);
        const wide = commandOf(page, 'Connect from outside', 'kubectl get brokercluster main -o wide');
        assert.ok((await shell.run(wide)).includes(address));
        outside = new OutsideClient(address);
        assert.equal(await outside.recordsOf('orders'), 100);
      });

      test('each order that the producer has reported during the rolling restart is in the topic once', {
        skip: skipWithoutImage,
      }, async () => {
        const written = await untilWritten(writtenIn(await producerLog()));
        const restarts = 'jsonpath={.items[*].status.containerStatuses[*].restartCount}';
        assert.equal(await shop.kubectl(['get', 'pods', ...producerPods, '-o', restarts]), '0');
        await shop.kubectl([
          'delete',
          'deployment/order-producer',
          `topic/${rolledTopic}`,
          '--cascade=foreground',
        ]);
        await assertOrders(await bootstrapOf(shop, 'outside'), rolledTopic, written);
      });

      example(
        ['topics.yaml'],
        'topics are created, adopted, approved and deleted as the file says',
        false,
        async () => {
          await outside.createTopic('audit');
          await apply(shop, 'topics.yaml');
          await shop.wait('condition=Ready', 'topic/clicks', 'topic/customers', 'topic/audit');
          await shop.wait(`jsonpath={${reasonOf('Stalled')}}=WaitingForApproval`, 'topic/ledger');
          assert.ok(!(await outside.topics()).includes('ledger'));
          const id = await shop.kubectl(['get', 'topic', 'ledger', '-o', 'jsonpath={.status.plan.id}']);
          const approve = 'kubectl annotate topic NAME caudal.dev/approve=ID';
          await shell.run(
            commandOf(page, 'When something is not ready', approve, { NAME: 'ledger', ID: id }),
          );
          await shop.wait('condition=Ready', 'topic/ledger');
          assert.equal(await outside.partitionsOf('clicks'), 12);
          assert.equal(await outside.configOf('clicks', 'retention.ms'), '259200000');
          assert.equal(await outside.partitionsOf('CRM.customers_v2'), 3);
          assert.equal(await outside.configOf('CRM.customers_v2', 'cleanup.policy'), 'compact');
          assert.equal(await outside.configOf('ledger', 'retention.ms'), '-1');
          await shop.kubectl(['delete', 'topic', 'clicks', 'customers', '--timeout=60s']);
          const left = await outside.topics();
          assert.ok(!left.includes('clicks') && left.includes('CRM.customers_v2'), left.join());
        },
      );

      example(
        ['schemas.yaml'],
        'the schemas are registered, and a wrong change is refused',
        false,
        async () => {
          await shop.wait('condition=Ready', 'schema/orders-value', 'schema/shop-money');
          const listed = await shell.run('kubectl get schemas');
          assert.match(listed, /^orders-value +main +orders-value +AVRO +1 +2 +True /m);
          const service = `/api/v1/namespaces/${shopNamespace}/services/main-bootstrap:schema-registry`;
          const subjects = await shop.kubectl(['get', '--raw', `${service}/proxy/subjects`]);
          assert.deepEqual(JSON.parse(subjects), ['orders-value', 'shop-money']);
          await shop.patch('schema/orders-value', { text: '"string"', references: null });
          await shop.wait(`jsonpath={${reasonOf('Stalled')}}=Incompatible`, 'schema/orders-value');
          // The later tests write other records to `orders`.
          await shop.patch('schema/orders-value', { deletionPolicy: 'Delete' });
          await shop.wait('jsonpath={.metadata.finalizers[0]}=caudal.dev/protection', 'schema/orders-value');
          await shop.kubectl(['delete', '-f', fileOf('schemas.yaml'), '--timeout=60s']);
        },
      );

      const deployments = ['producer.yaml', 'consumer.yaml', 'consumer-group.yaml'];
      example(
        deployments,
        'pods write, and others read as a group that lists them',
        skipWithoutImage,
        async () => {
          const [applied = ''] = blockOf(readme, '', 1).split('\n');
          const renamed = `${applied} --dry-run=client -o yaml | sed 's|${exampleImage}|${givenExampleImage}|' | kubectl apply -f -`;
          await shell.run(givenExampleImage === '' ? applied : renamed);
          await shop.wait('condition=Available', 'deployment/order-producer', 'deployment/order-consumer');
          await shop.wait('jsonpath={.status.memberCount}=2', 'consumergroup/billing');
          await shop.wait('jsonpath={.status.lag.records}', 'consumergroup/billing');
          const { members = [] } = await groupStatus();
          for (const { pod } of members) assert.match(pod ?? '', /^order-consumer-/);
          await until(
            'the pods write 100 records, and commit in each partition',
            async () =>
              (await outside.recordsOf('orders')) > 100 &&
              (await outside.partitionsReadBy('billing', 'orders')) === partitions,
            { pauseMs: 500 },
          );
        },
      );

      example(
        ['reset.yaml'],
        'the reset is planned first, then done while consumers run',
        skipWithoutImage,
        async () => {
          await apply(shop, 'reset.yaml');
          await shop.wait('jsonpath={.status.reset.state}=Planned', 'consumergroup/billing');
          const shown = (await groupStatus()).reset?.offsets ?? [];
          assert.equal(shown.length, partitions);
          assert.ok(shown.every(({ from = 0, to }) => from > 0 && to === 0));
          const text = readFileSync(fileOf('reset.yaml'), 'utf8');
          await shop.kubectl(['apply', '-f', '-'], text.replace('dryRun: true', 'dryRun: false'));
          await shop.wait('jsonpath={.status.reset.state}=Done', 'consumergroup/billing');
          assert.equal((await groupStatus()).reset?.fencedMembers, 2);
        },
      );

      test('the lag scales the consumers up to the number of partitions, and down again', {
        skip: skipWithoutImage,
      }, async () => {
        await apply(shop, 'consumer-group.yaml');
        const quickScale = {
          maxReplicas: 10,
          lagPerReplica: 100,
          scaleUpAfterSeconds: 1,
          scaleDownAfterSeconds: 3,
        };
        const patch = JSON.stringify({ spec: { scale: quickScale } });
        const sizes = await Sizes.watch(shared.optionsOf(shopNamespace), 'order-consumer');
        try {
          await shop.kubectl(['patch', 'consumergroup', 'billing', '--type=merge', '--patch', patch]);
          const [scale = ''] = blockOf(readme, '', 1)
            .split('\n')
            .filter((line) => line.includes('kubectl scale'));
          await shell.run(scale);
          await outside.produce('orders', 200 * partitions, partitions);
          await shop.wait(`jsonpath={.spec.replicas}=${partitions}`, 'deployment/order-consumer');
          await shop.kubectl(['scale', 'deployment', 'order-producer', '--replicas=0']);
          await shop.wait('jsonpath={.spec.replicas}=1', 'deployment/order-consumer');
          await shop.wait('jsonpath={.status.lag.records}=0', 'consumergroup/billing');
          assert.ok(
            sizes.seen.every((size) => [1, 2, 3, 6].includes(size)),
            sizes.seen.join(),
          );
          assert.equal(sizes.seen.at(-1), 1);
        } finally {
          await sizes.stop();
        }
      });

      /** It gets a topic of its own, since the later tests need `orders` without a backlog. */
      async function startProducer(): Promise<void> {
        const textOf = (file: string): string =>
          readFileSync(fileOf(file), 'utf8')
            .replace(/(name|value): orders\b/, `$1: ${rolledTopic}`)
            .replace(exampleImage, givenExampleImage || exampleImage);
        await shop.kubectl(['apply', '-f', '-'], textOf('topic.yaml'));
        await shop.wait('condition=Ready', `topic/${rolledTopic}`);
        await shop.kubectl(['apply', '-f', '-'], textOf('producer.yaml'));
        await untilWritten(0);
      }

      const producerLog = (): Promise<string> => shop.kubectl(['logs', ...producerPods, '--tail=5']);

      /** Returns the number of written orders, as soon as it is above `before`. */
      async function untilWritten(before: number): Promise<number> {
        await shop.wait('condition=Available', 'deployment/order-producer');
        for (const deadline = performance.now() + patienceMs; ; await sleep(1000)) {
          const log = await producerLog();
          if (writtenIn(log) > before) return writtenIn(log);
          assert.ok(performance.now() < deadline, `the producer writes no more orders: ${log}`);
        }
      }

      const groupStatus = async (): Promise<ConsumerGroupStatus> =>
        (await shop.get<{ status: ConsumerGroupStatus }>('consumergroup/billing')).status;
    });

    // Both clusters may get the address of the same node, with the same port.
    describe('load balancers, one after the other', { concurrency: false }, () => {
      longExample(
        ['load-balancer.yaml'],
        'its address is advertised once it is known',
        skipElsewhere,
        async () => {
          const namespace = 'caudal-examples-balanced';
          const kube = shared.kube(namespace);
          await kube.createNamespace();
          await apply(kube, 'load-balancer.yaml');
          await kube.wait(`jsonpath={${reasonOf('Ready')}}=WaitingForAddress`, 'brokercluster/main');
          const service = await kube.get<BalancedService>('service/main-outside');
          assert.equal(service.spec.type, 'LoadBalancer');
          const annotation = 'service.beta.kubernetes.io/aws-load-balancer-scheme';
          assert.equal(service.metadata.annotations?.[annotation], 'internal');
          const host = await giveAddress(kube);
          await kube.wait('condition=Ready', 'brokercluster/main');
          const address = await bootstrapOf(kube, 'outside');
          assert.equal(address, `${host}:9094`);
          const client = new OutsideClient(address);
          await client.createTopic('told');
          await client.produce('told', 10, 1);
          assert.equal(await client.recordsOf('told'), 10);
          // This also frees the address.
          await kube.kubectl(['delete', 'brokercluster', 'main', '--timeout=60s']);
          await kube.kubectl(['wait', 'pod', '--all', '--for=delete', '--timeout=100s']);
        },
      );

      longExample(
        ['production.yaml'],
        'zone, resources, volume and settings are as in the file',
        skipElsewhere,
        async () => {
          const kube = shared.kube('streams');
          await kube.apply(fastClass);
          await apply(kube, 'production.yaml');
          await kube.wait('create', 'service/main-outside');
          await kube.wait('create', 'pod/main-1-0');
          await kube.wait('condition=PodScheduled', 'pod/main-1-0');
          await giveAddress(kube);
          await kube.wait('condition=Ready', 'brokercluster/main', 'topic/orders', 'consumergroup/billing');
          const { status } = await kube.get<{ status: BrokerClusterStatus }>('brokercluster/main');
          assert.deepEqual(
            status.brokers?.map(({ zone, volumeSize }) => [zone, volumeSize]),
            ['a', 'b', 'c'].map((letter) => [`eu-west-1${letter}`, '500Gi']),
          );
          const pod = await kube.get<BrokerPod>('pod/main-1-0');
          assert.equal(pod.spec.priorityClassName, 'brokers');
          assert.deepEqual(pod.spec.containers[0]?.resources, {
            requests: { cpu: '1', memory: '2Gi' },
            limits: { memory: '2Gi' },
          });
          const policy = await kube.kubectl([
            'get',
            'networkpolicy',
            'main',
            '-o',
            'jsonpath={.spec.ingress}',
          ]);
          assert.match(policy, /example\.org\/uses-kafka/);
          const client = new OutsideClient(await bootstrapOf(kube, 'outside'));
          assert.equal(await client.partitionsOf('orders'), 12);
          await assert.rejects(client.partitionsOf('odrers'), /does not host this topic/);
          await kube.kubectl(['delete', 'brokercluster', 'main', '--timeout=60s']);
          await kube.kubectl(['wait', 'pod', '--all', '--for=delete', '--timeout=100s']);
          const claim = await kube.kubectl([
            'get',
            'pvc',
            '-o',
            'jsonpath={.items[*].spec.storageClassName}',
          ]);
          assert.equal(claim, 'fast-ssd fast-ssd fast-ssd', 'their volumes stay');
        },
      );
    });

    longExample(
      ['mirror.yaml'],
      'the standby copies, and takes over when its source is gone',
      false,
      async () => {
        const namespace = 'caudal-examples-mirror';
        const kube = shared.kube(namespace);
        await kube.createNamespace();
        await kube.apply(brokerCluster());
        await apply(kube, 'mirror.yaml');
        await kube.wait('condition=Ready', 'brokercluster/main', 'brokercluster/standby');
        const source = new OutsideClient(await bootstrapOf(kube, 'outside'));
        await source.createTopic('test-left-out');
        await source.createTopic('orders');
        await source.produce('orders', 10, 1);
        await kube.wait('jsonpath={.status.mirroredTopics}=1', 'mirror/main');
        await kube.wait('jsonpath={.status.lag.records}=0', 'mirror/main');
        await kube.wait('condition=CaughtUp', 'mirror/main');
        const config = { 'retention.ms': 3_600_000 };
        const spec = { clusterRef: { name: 'standby' }, partitions: 1, adoption: 'Adopt', config };
        await kube.apply({ ...topic('orders', 1), spec });
        await kube.wait(`jsonpath={${reasonOf('Stalled')}}=Mirrored`, 'topic/orders');
        await kube.kubectl(['delete', 'brokercluster', 'main', '--timeout=60s']);
        await kube.patch('mirror/main', { promotion: { type: 'Failover' } });
        await kube.wait('condition=Promoted', 'mirror/main');
        const done = await kube.kubectl(['get', 'mirror/main', '-o', 'jsonpath={.status.donePromotion}']);
        assert.match(done, /^[0-9a-f]+$/, 'the status remembers the failover');
        await kube.patch('topic/orders', { partitions: 2 });
        await kube.wait('jsonpath={.status.partitions}=2', 'topic/orders');
        await kube.wait('condition=Ready', 'topic/orders', 'mirror/main');
        assert.match(await kube.kubectl(['get', 'mirrors']), /^main +standby +0 +1 +True /m);
        await kube.kubectl(['delete', 'brokercluster', 'standby', '--timeout=60s']);
      },
    );

    longExample(
      ['broker-pool.yaml'],
      'its brokers join, and the old one leaves with its records',
      false,
      async () => {
        const kube = shared.kube('caudal-examples-pool');
        await kube.createNamespace();
        await kube.apply(brokerCluster());
        await kube.wait('condition=Ready', 'brokercluster/main');
        const before = new OutsideClient(await bootstrapOf(kube, 'outside'));
        await before.createTopic('kept');
        await before.produce('kept', 10, 1);
        await apply(kube, 'broker-pool.yaml');
        await kube.wait('jsonpath={.status.readyReplicas}=3', 'brokerpool/large');
        await kube.kubectl(['scale', 'brokercluster', 'main', '--replicas=0']);
        await kube.wait('delete', 'pod/main-1-0');
        await kube.wait('condition=Ready', 'brokercluster/main', 'brokerpool/large');
        const client = new OutsideClient(await bootstrapOf(kube, 'outside'));
        assert.equal(await client.recordsOf('kept'), 10);
        await kube.kubectl(['delete', 'brokerpool/large', 'brokercluster/main', '--timeout=60s']);
      },
    );

    example(['argo-cd.yaml'], 'kubectl adds it to the configuration of Argo CD', false, async () => {
      await shop.kubectl(['create', 'configmap', 'argocd-cm', '--from-literal=other=kept']);
      await shop.kubectl(['patch', 'configmap', 'argocd-cm', '--patch-file', fileOf('argo-cd.yaml')]);
      const keys = await shop.kubectl(['get', 'configmap', 'argocd-cm', '-o', 'jsonpath={.data}']);
      assert.match(keys, /"other":"kept"/);
      assert.match(keys, /caudal\.dev_BrokerCluster.*caudal\.dev_ConsumerGroup.*caudal\.dev_Topic/);
    });

    example(['kustomize-names.yaml'], 'references follow namePrefix', false, async () => {
      const folder = await temporaryFolder('kustomize');
      const resources = ['quickstart.yaml', 'topic.yaml', 'consumer.yaml', 'consumer-group.yaml'];
      const configurations = ['kustomize-names.yaml'];
      for (const file of [...resources, ...configurations]) copyFileSync(fileOf(file), join(folder, file));
      writeFileSync(
        join(folder, 'kustomization.yaml'),
        JSON.stringify({ namePrefix: 'a-', resources, configurations }),
      );
      const built = await shop.kubectl(['kustomize', folder]);
      await removeFolder(folder);
      assert.equal(built.match(/clusterRef:\s+name: a-main/g)?.length, 2);
      assert.match(built, /targetRef:\s+kind: Deployment\s+name: a-order-consumer/);
    });

    // The tests of the operator run it with workers.
    example(['share-group.yaml'], 'the API server accepts it, without unknown fields', false, async () => {
      const dry = ['create', '--dry-run=server', '--validate=strict', '-o', 'name'];
      assert.match(
        await shop.kubectl([...dry, '-f', fileOf('share-group.yaml')]),
        /consumergroup\.caudal\.dev\/mailer/,
      );
    });

    describe('KEDA', () => {
      example(
        ['keda-scaled-object.yaml'],
        'the definition of KEDA accepts it, without unknown fields',
        skipWithoutGo,
        async () => {
          const before = await shop.kubectl([
            'get',
            'crd',
            scaledObjects,
            '--ignore-not-found',
            '-o',
            'name',
          ]);
          const definition = await scaledObjectDefinition();
          if (before === '') await shop.kubectl(['create', '-f', definition]);
          await shop.wait('condition=Established', `crd/${scaledObjects}`);
          const dry = ['create', '--dry-run=server', '--validate=strict', '-o', 'name'];
          const created = await shop.kubectl([...dry, '-f', fileOf('keda-scaled-object.yaml')]);
          assert.equal(created.trim(), 'scaledobject.keda.sh/order-consumer');
          if (before === '') await shop.kubectl(['delete', '-f', definition]);
        },
      );
    });
  });
}

interface BalancedService {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: { readonly type: string };
}
