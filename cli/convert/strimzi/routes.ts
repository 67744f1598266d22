/** Converts the hosts of a listener of type tlsroute, ingress or route. Labels and annotations may keep a route private, so none is dropped. */
import { type ConversionResult, present } from '../result.ts';
import { type SourceField, UnconvertibleError, type Values } from '../source-field.ts';

/** Returns the hosts with {id} that give the host of this broker. */
function patternsOf(broker: SourceField): string[] {
  const host = broker.at('host').requiredText();
  const id = String(broker.at('broker').number());
  return [...host.matchAll(/\d+/g)]
    .filter(([digits]) => digits === id)
    .map(({ index }) => `${host.slice(0, index)}{id}${host.slice(index + id.length)}`);
}

function brokerHostOf(configuration: SourceField): string {
  const field = configuration.at('hostTemplate');
  const template = field.text()?.replace('{nodeId}', '{id}');
  const brokers = configuration
    .at('brokers')
    .items()
    .filter((broker) => broker.at('host').exists);
  const choices = [...(template === undefined ? [] : [[template]]), ...brokers.map(patternsOf)];
  const common = choices[0]?.find((pattern) => choices.every((each) => each.includes(pattern)));
  if (common?.includes('{id}') === true) return common;
  throw new UnconvertibleError(
    field,
    'the hosts of the brokers may differ only by their id; set this field, such as kafka-{nodeId}.example.com',
  );
}

function parentOf(field: SourceField): Values {
  const [parent, ...others] = field.items();
  if (parent === undefined || others.length > 0) throw new UnconvertibleError(field, 'must name one Gateway');
  parent.at('kind').choice(['Gateway'], 'Gateway');
  parent.at('group').choice(['gateway.networking.k8s.io'], 'gateway.networking.k8s.io');
  return present(
    Object.fromEntries(['name', 'namespace', 'sectionName'].map((key) => [key, parent.at(key).text()])),
  );
}

/** Each new route gets the labels or annotations of all old ones. */
function marksOf(
  result: ConversionResult,
  listener: SourceField,
  templates: readonly SourceField[],
  which: 'labels' | 'annotations',
): Values {
  const configuration = listener.at('configuration');
  const kind = listener.at('type').value === 'ingress' ? 'Ingress' : 'Route';
  const inTemplates = (name: string): SourceField[] =>
    templates.map((template) => template.at(name + kind, 'metadata', which));
  const sources = [
    ...inTemplates('externalBootstrap'),
    ...inTemplates('perPod'),
    configuration.at('bootstrap', which),
    configuration.at(which === 'labels' ? 'perBrokerLabelsTemplate' : 'perBrokerAnnotationsTemplate'),
    ...configuration
      .at('brokers')
      .items()
      .map((broker) => broker.at(which)),
  ];
  const marks = new Map<string, string>();
  for (const field of sources.flatMap((source) => source.entries())) {
    const value = field.text() ?? '';
    if (field.key.startsWith('external-dns.'))
      result.drop(field, 'it would take the DNS name from the running cluster');
    else if (/\{node(Id|PodName)\}/.test(value) || (marks.get(field.key) ?? value) !== value)
      throw new UnconvertibleError(field, `all routes of a listener have the same ${which}`);
    else marks.set(field.key, value);
  }
  return Object.fromEntries(marks);
}

/** `templates` are those of the cluster and of its pools. */
export function convertRoute(
  result: ConversionResult,
  listener: SourceField,
  templates: readonly SourceField[],
): Values {
  const configuration = listener.at('configuration');
  const host = configuration.at('bootstrap', 'host');
  if (!host.exists)
    throw new UnconvertibleError(host, 'is required, because the operator chooses no host names');
  result.note(
    host,
    'choose another route.host and route.brokerHost while Strimzi serves these hosts, or clients may reach the wrong cluster',
  );
  return present({
    host: host.text(),
    brokerHost: brokerHostOf(configuration),
    parentRef:
      listener.at('type').value === 'tlsroute' ? parentOf(configuration.at('parentRefs')) : undefined,
    className: configuration.at('class').text(),
    labels: marksOf(result, listener, templates, 'labels'),
    annotations: marksOf(result, listener, templates, 'annotations'),
  });
}
