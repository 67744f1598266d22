// Names of subjects and contexts. `:.eu:orders` is the subject `orders` in the context `.eu`. The default context is `.`, and its
// subjects have no prefix. A *scope* is what a config or a mode belongs to: a subject, or a context, whose name is its prefix.
// So the scope of the default context is the empty string.

import { quoted, RegistryRefusal } from './refusal.ts';
import { registryLimits } from './registry-limits.ts';

export const defaultContext = '.';
/** This context has no subjects. Its config and mode are the defaults of all contexts. */
export const globalContext = '.__GLOBAL';

export interface SubjectParts {
  readonly context: string;
  /** Empty if the scope is a context. */
  readonly name: string;
}

export function subjectParts(subject: string): SubjectParts {
  if (!subject.startsWith(':.')) return { context: defaultContext, name: subject };
  const end = subject.indexOf(':', 1);
  if (end < 0) return { context: subject.slice(1), name: '' };
  return { context: subject.slice(1, end), name: subject.slice(end + 1) };
}

export const contextOf = (subject: string): string => subjectParts(subject).context;

export const scopeOfContext = (context: string): string => (context === defaultContext ? '' : `:${context}:`);

export const isContextScope = (scope: string): boolean => subjectParts(scope).name === '';

/** Returns the one spelling under which the state knows a subject. A subject without a prefix belongs to `context`. */
export function qualified(subject: string, context: string = defaultContext): string {
  if (!subject.startsWith(':.')) return scopeOfContext(context) + subject;
  let parts = subjectParts(subject);
  // The prefix of the default context is left out, so what follows it is read as a prefix again.
  while (parts.context === defaultContext && parts.name.startsWith(':.')) parts = subjectParts(parts.name);
  return scopeOfContext(parts.context) + parts.name;
}

/** Accepts the name with or without its dot, and as a prefix. */
export function checkedContext(given: string): string {
  const bare = given.replace(/^:/, '').replace(/:$/, '');
  const context = bare.startsWith('.') ? bare : `.${bare}`;
  if (context.length <= registryLimits.contextLength && /^[\w.-]+$/.test(context)) return context;
  throw new RegistryRefusal(
    'invalidSubject',
    `Invalid context name ${quoted(given)}. Use at most ${registryLimits.contextLength} letters, digits, dots, hyphens and underscores.`,
  );
}

function problemOfName(name: string): string | undefined {
  if (name.length > registryLimits.subjectLength)
    return `it has more than ${registryLimits.subjectLength} characters`;
  if (/\p{Cc}/u.test(name)) return 'it has a control character';
  if (name === '__GLOBAL' || name === '__EMPTY') return 'the name is reserved';
  if (name.startsWith(':.') || name.startsWith(':*:')) return 'the name begins like a context';
  return undefined;
}

const invalidSubject = (subject: string, problem: string): RegistryRefusal =>
  new RegistryRefusal(
    'invalidSubject',
    `The subject ${quoted(subject)} is invalid: ${problem}. Choose another name.`,
  );

export function checkScopeName(scope: string): void {
  const { context, name } = subjectParts(scope);
  checkedContext(context);
  const problem = problemOfName(name);
  if (problem !== undefined) throw invalidSubject(scope, problem);
}

export function checkSubjectName(subject: string): void {
  checkScopeName(subject);
  if (isContextScope(subject)) throw invalidSubject(subject, 'the name is empty');
  if (contextOf(subject) === globalContext)
    throw invalidSubject(subject, `the context ${globalContext} holds only a config and a mode`);
}

/** The topic whose access rules apply to a subject. The context makes no difference. */
export const topicOfSubject = (subject: string): string =>
  subjectParts(subject).name.replace(/(?<=.)-(?:key|value)$/, '');
