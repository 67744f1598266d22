/**
 * Three nodes of Apache Kafka and three of Caudal, which all start from the same `server.properties`, apart from ids, ports and folders.
 * Brokers use TLS with SCRAM, controllers use mutual TLS, and ACLs are on. Kafka's nodes form the cluster, with fixed voters.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { systemClientPorts } from '../../../../common/os/client-ports.ts';
import { securePorts } from '../../../../client/secure-ports.ts';
import { caudalCommand, CaudalPeer } from '../../../support/caudal.ts';
import { Authority, pemSettings } from '../../../support/certificates.ts';
import { temporaryFolder } from '../../../support/process.ts';
import { propertiesText } from '../../../support/programs/java-server.ts';
import { kafkaJvm } from '../../../support/programs/java.ts';
import {
  kafkaNode,
  type KafkaPeer,
  type KafkaPorts,
  reserveKafkaPorts,
} from '../../../support/programs/kafka-peer.ts';
import { reservePort } from '../../../support/reserved-port.ts';
import { passwordLogin, type Settings } from '../../../support/sasl.ts';
import type { Login } from '../mixed-cluster.ts';

export const kafkaIds: readonly number[] = [1, 2, 3];
export const caudalIds: readonly number[] = [11, 12, 13];
export const mechanism = 'SCRAM-SHA-512';
export const passwordOf = (user: string): string => `${user}-secret`;

const clusterId = 'bGl2ZS1tb3ZlLWNsdXN0ZQ';

const sharedSettings: Settings = {
  'process.roles': 'broker,controller',
  'controller.listener.names': 'CONTROLLER',
  'inter.broker.listener.name': 'SECURE',
  'listener.security.protocol.map': 'SECURE:SASL_SSL,CONTROLLER:SSL',
  'listener.name.controller.ssl.client.auth': 'required',
  'sasl.enabled.mechanisms': mechanism,
  'sasl.mechanism.inter.broker.protocol': mechanism,
  'listener.name.secure.scram-sha-512.sasl.jaas.config': passwordLogin(
    mechanism,
    'admin',
    passwordOf('admin'),
  )['sasl.jaas.config']!,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:CN=node',
  'min.insync.replicas': '2',
  'group.initial.rebalance.delay.ms': '0',
  // The remaining settings suit a small machine that is overloaded.
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'log.cleaner.dedupe.buffer.size': '4000000',
  'broker.session.timeout.ms': '60000',
  'initial.broker.registration.timeout.ms': '240000',
  'controller.quorum.fetch.timeout.ms': '10000',
  'controller.quorum.request.timeout.ms': '10000',
  'controller.quorum.election.timeout.ms': '5000',
};

export class SecuredNodes {
  readonly #folder: string;
  readonly #authority: Authority;
  readonly #tls: Settings;
  readonly #ports: ReadonlyMap<number, KafkaPorts>;

  private constructor(folder: string, ports: ReadonlyMap<number, KafkaPorts>) {
    this.#folder = folder;
    this.#ports = ports;
    this.#authority = Authority.create(folder);
    this.#tls = pemSettings(this.#authority, this.#authority.issue('node'));
  }

  /** Reserves the ports, and writes the certificates into `folder`. */
  static async plan(folder: string): Promise<SecuredNodes> {
    const ports = new Map<number, KafkaPorts>();
    for (const id of [...kafkaIds, ...caudalIds]) ports.set(id, await reserveKafkaPorts());
    return new SecuredNodes(folder, ports);
  }

  bootstrapOf(ids: readonly number[]): string {
    return ids.map((id) => `127.0.0.1:${this.#ports.get(id)!.broker}`).join();
  }

  /** Returns a formatted node that was not started yet. It knows the addresses of Caudal's controllers already, which saves a restart. */
  kafka(id: number): Promise<KafkaPeer> {
    const voters = kafkaIds.map((voter) => `${voter}@${this.#controllerOf(voter)}`).join();
    return kafkaNode({
      id,
      roles: 'broker,controller',
      clusterId,
      controllers: this.#controllers,
      ports: this.#ports.get(id)!,
      format: ['--add-scram', `${mechanism}=[name=admin,password=${passwordOf('admin')}]`],
      settings: { ...this.#settingsOf(id), 'controller.quorum.voters': voters },
      jvmFlags: kafkaJvm(256),
    });
  }

  /** Returns a node with an empty folder, which was not started yet. */
  async caudal(id: number, settings: Settings = {}): Promise<CaudalPeer> {
    const workFolder = await temporaryFolder('broker');
    const dataFolder = join(workFolder, 'data');
    const file = join(workFolder, 'server.properties');
    await writeFile(file, propertiesText({ ...this.#settingsOf(id), ...settings }));
    const admin = `127.0.0.1:${await reservePort()}`;
    const command = [caudalCommand, 'broker', '--config', file, '--data-dir', dataFolder, '--admin', admin];
    command.push('--node-id', String(id), '--peers', this.#controllers.join());
    command.push('--set', 'auto.replica.rebalance.enable=false');
    return new CaudalPeer({ workFolder, dataFolder, bootstrap: this.bootstrapOf([id]), admin, command });
  }

  /** Writes the `client.properties` of a user, with `more` settings for Kafka's clients. */
  async login(user: string, more: Settings = {}): Promise<Login> {
    const settings = {
      'security.protocol': 'SASL_SSL',
      ...pemSettings(this.#authority),
      ...passwordLogin(mechanism, user, passwordOf(user)),
    };
    const file = join(this.#folder, `${user}.properties`);
    await writeFile(file, propertiesText({ ...settings, ...more }));
    return { file, ports: await securePorts(systemClientPorts(), new Map(Object.entries(settings))) };
  }

  get #controllers(): string[] {
    return [...this.#ports.keys()].map((id) => this.#controllerOf(id));
  }

  #controllerOf(id: number): string {
    return `127.0.0.1:${this.#ports.get(id)!.controller}`;
  }

  #settingsOf(id: number): Settings {
    const listeners = `SECURE://${this.bootstrapOf([id])},CONTROLLER://${this.#controllerOf(id)}`;
    return { ...sharedSettings, ...this.#tls, listeners, 'advertised.listeners': listeners };
  }
}
