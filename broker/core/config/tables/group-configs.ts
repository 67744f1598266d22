// Configurations of a single consumer group (KIP-848). Names, types and defaults are Kafka's. Each default comes from a broker
// configuration, and other broker configurations limit the value.

export const groupConfigDefinitions = [
  {
    name: 'consumer.assignment.interval.ms',
    type: 'int',
    default: '1000',
    valid: { min: 0 },
    importance: 'medium',
    documentation: 'Minimum time between two assignments of the group.',
    synonyms: [{ name: 'group.consumer.assignment.interval.ms', scale: 1 }],
  },
  {
    name: 'consumer.heartbeat.interval.ms',
    type: 'int',
    default: '5000',
    valid: { min: 1 },
    importance: 'medium',
    documentation: 'Interval between two heartbeats of a group member.',
    synonyms: [{ name: 'group.consumer.heartbeat.interval.ms', scale: 1 }],
  },
  {
    name: 'consumer.session.timeout.ms',
    type: 'int',
    default: '45000',
    valid: { min: 1 },
    importance: 'medium',
    documentation: 'Time without a heartbeat after which a member is removed from the group.',
    synonyms: [{ name: 'group.consumer.session.timeout.ms', scale: 1 }],
  },
] as const;
