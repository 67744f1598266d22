/** The regular expressions with which Kafka's tools choose topics. They match whole names, and a comma separates alternatives. */
import { UsageError } from '../terminal/failure.ts';

export function topicPattern(text: string): RegExp {
  const source = text
    .replaceAll(',', '|')
    .replaceAll(/\s/g, '')
    .replaceAll(/^["']+|["']+$/g, '');
  // JavaScript would read Java's \Q, \A or \p{…} as plain letters, and so choose other topics.
  if (/\\[ace-rt-vx-zACE-RT-VX-Z]|&&/.test(source))
    throw new UsageError(`${text} has syntax that only Java's regular expressions have`);
  try {
    return new RegExp(`^(?:${new RegExp(source).source})$`);
  } catch {
    throw new UsageError(`${text} is an invalid regex.`);
  }
}
