/** Three brokers, and a topic with three copies of its partition. */
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { Orders } from '../../support/brokers/orders.ts';

export class OrdersCluster extends Orders {
  readonly brokers: CaudalCluster;

  private constructor(brokers: CaudalCluster) {
    super(brokers.bootstrap);
    this.brokers = brokers;
  }

  static async start(): Promise<OrdersCluster> {
    const cluster = new OrdersCluster(await CaudalCluster.start(3, { 'min.insync.replicas': '2' }));
    await cluster.create(3);
    return cluster;
  }

  async leader(): Promise<number> {
    return (await this.partition()).leader;
  }

  async remove(): Promise<void> {
    this.close();
    await this.brokers.remove();
  }
}
