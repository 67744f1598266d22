/** An offer is one thing that users can rely on, such as a flag or a field. Its name begins with its kind: `flag caudal topic --help`. */

export interface Offer {
  /** Properties that must stay, such as aliases, labels and versions. */
  readonly has?: readonly string[];
  /** The sample inputs that are accepted. */
  readonly accepts?: readonly string[];
  /** Restrictions. A new one counts as stricter, and so does a new text of an old one. */
  readonly rules?: readonly string[];
  /** By the keywords of JSON Schema, such as `minimum` and `maxLength`. */
  readonly bounds?: Readonly<Record<string, number>>;
  /** The accepted values. Undefined: all. */
  readonly choices?: readonly string[];
  /** The accepted types of an input. Undefined: all. */
  readonly types?: readonly string[];
  /** The types of an output. Undefined: unknown. */
  readonly returns?: readonly string[];
  readonly default?: string;
}

export type Offers = ReadonlyMap<string, Offer>;
export type NamedOffer = readonly [name: string, offer: Offer];

const without = (all: readonly string[] = [], others: readonly string[] = []): readonly string[] =>
  all.filter((one) => !others.includes(one));

function narrowed(what: string, before?: readonly string[], now?: readonly string[]): readonly string[] {
  if (now === undefined) return [];
  if (before === undefined) return [`accepts only the ${what}s ${now.join(', ')}`];
  return without(before, now).map((one) => `rejects the ${what} ${one}`);
}

function tighterBounds(before: Offer, now: Offer): readonly string[] {
  return Object.entries(now.bounds ?? {}).flatMap(([keyword, bound]) => {
    const old = before.bounds?.[keyword];
    const isTighter = old === undefined || (keyword.startsWith('min') ? bound > old : bound < old);
    return isTighter ? [`has ${keyword} ${bound}, was ${old ?? 'unlimited'}`] : [];
  });
}

function changes(before: Offer, now: Offer): readonly string[] {
  const rejected = without(before.accepts, now.accepts).map((text) => JSON.stringify(text));
  const newTypes = before.returns === undefined ? [] : without(now.returns, before.returns);
  const hasOtherDefault = before.default !== undefined && before.default !== now.default;
  return [
    ...without(before.has, now.has).map((one) => `has lost ${one}`),
    ...(rejected.length > 0 ? [`rejects ${rejected.join(', ')}`] : []),
    ...without(now.rules, before.rules).map((rule) => `has the new rule ${rule}`),
    ...tighterBounds(before, now),
    ...narrowed('value', before.choices, now.choices),
    ...narrowed('type', before.types, now.types),
    ...newTypes.map((type) => `returns the new type ${type}`),
    ...(hasOtherDefault ? [`has the default ${now.default ?? 'none'}, was ${before.default}`] : []),
  ];
}

/** Leaves out CEL rules that apply only with a field that the release did not have. Its objects never have that field. */
function withoutRulesOfNewFields(name: string, before: Offers, now: Offers): Offer {
  const offer = now.get(name)!;
  if (before.get(name)!.has?.includes('unknown fields') === true) return offer;
  const isAboutNewField = (rule: string): boolean => {
    // A conditional binds less tightly than `||`.
    const field = /^!has\(self\.(\w+)\) \|\| [^?]*$/.exec(rule)?.[1];
    const added = now.get(`${name}.${field}`);
    return added !== undefined && added.default === undefined && !before.has(`${name}.${field}`);
  };
  return { ...offer, rules: (offer.rules ?? []).filter((rule) => !isAboutNewField(rule)) };
}

/** Returns one sentence for each offer of `before` that is gone, and one for each way in which an offer is stricter or different. */
export function differences(before: Offers, now: Offers): readonly string[] {
  return [...before].flatMap(([name, offer]) => {
    const found = now.has(name) ? changes(offer, withoutRulesOfNewFields(name, before, now)) : ['is gone'];
    return found.map((text) => `${name} ${text}`);
  });
}

/** Leaves out empty properties, so that the lists stay short. Empty `choices` or `types` would have a meaning. */
export function compact(offer: Offer): Offer {
  const isEmpty = (key: string, value: unknown): boolean =>
    value === undefined ||
    (typeof value === 'object' &&
      key !== 'choices' &&
      key !== 'types' &&
      Object.keys(value ?? {}).length === 0);
  return Object.fromEntries(Object.entries(offer).filter(([key, value]) => !isEmpty(key, value)));
}
