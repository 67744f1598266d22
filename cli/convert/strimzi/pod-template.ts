/**
 * Converts the template of broker pods. Rules that spread the brokers select them by Strimzi's labels. They get our labels, because they
 * would otherwise match no pod, and all brokers could run on one node.
 */
import { clusterLabel } from '../../../operator/api/v1alpha1/group.ts';
import { brokerContainer, poolLabel } from '../../../operator/broker-cluster/objects/names.ts';
import { type ConversionResult, present } from '../result.ts';
import { isValues, type SourceField, type Values } from '../source-field.ts';
import { templateMarks } from './metadata.ts';

const copiedFields = [
  'imagePullSecrets',
  'tolerations',
  'priorityClassName',
  'schedulerName',
  'hostAliases',
  'dnsPolicy',
  'dnsConfig',
  'hostUsers',
];

type Label = readonly [key: string, value: string];

const ofBrokers = [
  'strimzi.io/kind=Kafka',
  'strimzi.io/component-type=kafka',
  'strimzi.io/broker-role=true',
  'app.kubernetes.io/name=kafka',
];

/** Returns our label for the same pods, if this is a label of Strimzi's brokers. */
function ourLabel([key, value]: Label): Label | undefined {
  if (key === 'strimzi.io/cluster') return [clusterLabel, value];
  if (key === 'strimzi.io/pool-name') return [poolLabel, value];
  if (key === 'strimzi.io/name' && value.endsWith('-kafka'))
    return [clusterLabel, value.slice(0, -'-kafka'.length)];
  return ofBrokers.includes(`${key}=${value}`) ? ['app.kubernetes.io/name', 'caudal'] : undefined;
}

class PlacementConverter {
  /** The keys of other labels that the rules select by. */
  readonly selectedKeys = new Set<string>();
  readonly #result: ConversionResult;

  constructor(result: ConversionResult) {
    this.#result = result;
  }

  convert(field: SourceField): unknown {
    if (Array.isArray(field.value)) return field.items().map((item) => this.convert(item));
    if (!isValues(field.value)) return field.take();
    if (field.key === 'labelSelector') return this.#selector(field);
    return Object.fromEntries(field.entries().map((entry) => [entry.key, this.convert(entry)]));
  }

  #keep(field: SourceField, key: string): void {
    this.selectedKeys.add(key);
    if (`${key} ${JSON.stringify(field.value)}`.includes('strimzi'))
      this.#result.note(field, 'is unchanged, and selects no pod of Caudal');
  }

  #selector(field: SourceField): Values {
    const labels = field.at('matchLabels').entries();
    const matchLabels = labels.map((entry): Label => {
      const label: Label = [entry.key, entry.text() ?? ''];
      if (ourLabel(label) === undefined) this.#keep(entry, entry.key);
      return ourLabel(label) ?? label;
    });
    const expressions = field.at('matchExpressions').items();
    return present({
      matchLabels: Object.fromEntries(matchLabels),
      matchExpressions: expressions.map((expression) => this.#expression(expression)),
    });
  }

  #expression(field: SourceField): unknown {
    const key = field.at('key').requiredText();
    const values = field.at('values').items();
    const ours = values
      .map((value) => ourLabel([key, value.text() ?? '']))
      .filter((label) => label !== undefined);
    const ourKey = values.length === 0 ? ourLabel([key, '-kafka'])?.[0] : ours[0]?.[0];
    if (ourKey === undefined) {
      this.#keep(field, key);
      return field.take();
    }
    if (ours.length < values.length) this.#result.note(field, 'lost the values that select no brokers');
    return present({
      key: ourKey,
      operator: field.at('operator').text(),
      values: ours.map(([, value]) => value),
    });
  }
}

function securityContextOf(result: ConversionResult, field: SourceField): Values {
  const kept: [string, unknown][] = [];
  for (const entry of field.entries()) {
    if (entry.key === 'runAsUser' && entry.value === 0) result.drop(entry, 'brokers do not run as root');
    else kept.push([entry.key, entry.take()]);
  }
  return Object.fromEntries(kept);
}

/** `inherited`: the labels of the resources. Strimzi puts them on its pods, so a rule may select by them. */
export function convertPodTemplate(
  result: ConversionResult,
  template: SourceField,
  inherited: Values,
): Values {
  const pod = template.at('pod');
  result.moved(pod, 'spec', 'template', 'spec');
  result.moved(pod.at('metadata'), 'spec', 'template', 'metadata');
  const placement = new PlacementConverter(result);
  const ofContainer = securityContextOf(result, template.at('kafkaContainer', 'securityContext'));
  const spec = present({
    affinity: placement.convert(pod.at('affinity')),
    topologySpreadConstraints: placement.convert(pod.at('topologySpreadConstraints')),
    ...Object.fromEntries(copiedFields.map((name) => [name, pod.at(name).take()])),
    securityContext: securityContextOf(result, pod.at('securityContext')),
    containers:
      Object.keys(ofContainer).length === 0 ? [] : [{ name: brokerContainer, securityContext: ofContainer }],
  });
  const selected = Object.entries(inherited).filter(([key]) => placement.selectedKeys.has(key));
  const labels = { ...Object.fromEntries(selected), ...pod.at('metadata', 'labels').textMap() };
  return present({ metadata: present({ ...templateMarks(pod.at('metadata')), labels }), spec });
}

export const convertResources = (field: SourceField): Values =>
  present({ requests: quantitiesOf(field.at('requests')), limits: quantitiesOf(field.at('limits')) });

/** A fraction such as `cpu: 0.5` must be text in our resources. */
const quantitiesOf = (field: SourceField): Values =>
  Object.fromEntries(
    field.entries().map((entry) => {
      const value = entry.take();
      return [entry.key, typeof value === 'number' && !Number.isInteger(value) ? String(value) : value];
    }),
  );
