// Turns the settings of a topic into the rules for the schema validation of its keys and its values. Both are called *fields* here.
//
// The schema of a field must belong to a subject, whose name depends on a strategy. For a value of the type `shop.Order` in `orders`:
//
//   TopicNameStrategy         orders-value
//   RecordNameStrategy        shop.Order
//   TopicRecordNameStrategy   orders-shop.Order

import type { ValidationAction } from '../../../../common/admin-api/validation-report.ts';
import type { TopicConfig } from '../../../core/config/config-tables.ts';

export interface FieldRules {
  readonly field: 'key' | 'value';
  /** What happens to a batch in which this field has a wrong schema id, or none. */
  readonly onWrongId: ValidationAction;
  /** Undefined if contents are not decoded. */
  readonly onWrongContent: ValidationAction | undefined;
  /** A prefix such as `:.sales:`. It is empty for the default context. */
  readonly context: string;
  /** The whole subject, or its start if `appendsRecordName` is true. It begins with `context`. */
  readonly subject: string;
  readonly appendsRecordName: boolean;
}

type SubjectStrategy = TopicConfig['confluentValueSubjectNameStrategy'];

const contentActions = { off: undefined, report: 'reported', reject: 'refused' } as const;

function contextPrefix(name: string): string {
  if (name === 'default' || name === '.' || name === '') return '';
  return name.startsWith('.') ? `:${name}:` : `:.${name}:`;
}

/** Returns the rules of the fields that are validated, the key first. */
export function fieldRulesOf(topic: string, config: TopicConfig): FieldRules[] {
  const context = contextPrefix(config.confluentSchemaValidationContextName);
  const onWrongContent = contentActions[config.caudalSchemaContent];
  const rulesOf = (
    field: FieldRules['field'],
    strategy: SubjectStrategy,
    onWrongId: ValidationAction,
  ): FieldRules => {
    const appendsRecordName = strategy !== 'io.confluent.kafka.serializers.subject.TopicNameStrategy';
    const topicPart =
      strategy === 'io.confluent.kafka.serializers.subject.RecordNameStrategy' ? '' : `${topic}-`;
    const subject = context + topicPart + (appendsRecordName ? '' : field);
    return { field, onWrongId, onWrongContent, context, subject, appendsRecordName };
  };
  const rules: FieldRules[] = [];
  if (config.confluentKeySchemaValidation)
    rules.push(rulesOf('key', config.confluentKeySubjectNameStrategy, 'refused'));
  // A value cannot be decoded without its schema. So `caudal.schema.content` checks the ids of values even if it is the only setting.
  const onWrongValueId = config.confluentValueSchemaValidation ? 'refused' : onWrongContent;
  if (onWrongValueId !== undefined)
    rules.push(rulesOf('value', config.confluentValueSubjectNameStrategy, onWrongValueId));
  return rules;
}

/**
 * True if the topic refuses wrong ids, and its records may use `subject`. A topic with records then protects that subject from
 * permanent deletion.
 * The broker does not know which record types a topic has. So with `appendsRecordName`, each possible name of a type counts.
 */
export function enforcesSubject(
  { onWrongId, subject: start, appendsRecordName }: FieldRules,
  subject: string,
): boolean {
  if (onWrongId !== 'refused' || !subject.startsWith(start)) return false;
  if (!appendsRecordName) return subject === start;
  // A colon belongs to another context, a hyphen to another topic, and `key` or `value` to TopicNameStrategy.
  return !/[:-]|^(key|value)$/.test(subject.slice(start.length));
}
