/**
 * A field of an input resource that remembers whether a rule has read it. So the fields that no rule knows can be reported, also those
 * of future versions. A field with the value null counts as absent, as it does for Kubernetes.
 */
export type FieldPath = readonly (string | number)[];

export type Values = Record<string, unknown>;

export const isValues = (value: unknown): value is Values =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** A field cannot be converted, and its resource or listener would be wrong or less safe without it. */
export class UnconvertibleError extends Error {
  override readonly name = 'UnconvertibleError';
  readonly path: FieldPath;

  constructor({ path }: SourceField, message: string) {
    super(message);
    this.path = path;
  }
}

export class SourceField {
  readonly path: FieldPath;
  /** Access to the value does not count as reading. */
  readonly value: unknown;
  readonly #children = new Map<string | number, SourceField>();
  #isRead = false;

  constructor(value: unknown, path: FieldPath = []) {
    this.value = value ?? undefined;
    this.path = path;
  }

  get exists(): boolean {
    return this.value !== undefined;
  }

  get key(): string {
    return String(this.path.at(-1));
  }

  #child(key: string | number, value: unknown): SourceField {
    const child = this.#children.get(key) ?? new SourceField(value, [...this.path, key]);
    this.#children.set(key, child);
    return child;
  }

  #map(): Values {
    if (isValues(this.value)) return this.value;
    if (this.exists) throw new UnconvertibleError(this, 'must be a map');
    return {};
  }

  /** Returns the field below this one, also if it is absent. */
  at(key: string, ...further: readonly string[]): SourceField {
    const map = this.#map();
    const child = this.#child(key, Object.hasOwn(map, key) ? map[key] : undefined);
    return further.reduce((field, next) => field.at(next), child);
  }

  entries(): SourceField[] {
    const keys = Object.keys(this.#map());
    if (keys.length === 0) this.take();
    return keys.map((key) => this.at(key)).filter(({ exists }) => exists);
  }

  items(): SourceField[] {
    const list = this.value ?? [];
    if (!Array.isArray(list)) throw new UnconvertibleError(this, 'must be a list');
    if (list.length === 0) this.take();
    return list.map((item, index) => this.#child(index, item));
  }

  /** Reads the field with everything below it. */
  take(): unknown {
    this.#isRead = true;
    return this.value;
  }

  text(): string | undefined {
    const value = this.take();
    if (value === undefined || typeof value === 'string') return value;
    throw new UnconvertibleError(this, 'must be text; put it in quotes');
  }

  requiredText(): string {
    const text = this.text();
    if (text === undefined || text === '') throw new UnconvertibleError(this, 'is required');
    return text;
  }

  number(): number | undefined {
    const value = this.take();
    if (value === undefined || (typeof value === 'number' && Number.isFinite(value))) return value;
    throw new UnconvertibleError(this, 'must be a number without quotes, of at most 15 digits');
  }

  flag(): boolean | undefined {
    const value = this.take();
    if (value === undefined || typeof value === 'boolean') return value;
    throw new UnconvertibleError(this, 'must be true or false, without quotes');
  }

  /** `fallback` is the value of an absent field. Without it, the field is required. */
  choice<Word extends string>(words: readonly Word[], fallback?: Word): Word {
    const text = this.text() ?? fallback;
    const word = words.find((each) => each === text);
    if (word === undefined) throw new UnconvertibleError(this, `must be one of ${words.join(', ')}`);
    return word;
  }

  textMap(): Record<string, string> {
    return Object.fromEntries(this.entries().map((entry) => [entry.key, entry.text() ?? '']));
  }

  /** Returns the outermost fields that no rule has read. */
  unread(): SourceField[] {
    if (this.#isRead || !this.exists) return [];
    if (this.#children.size === 0) return [this];
    return (Array.isArray(this.value) ? this.items() : this.entries()).flatMap((child) => child.unread());
  }

  /** For the parts of a resource that are about access: an unknown field there may be a protection. */
  requireAllRead(): void {
    const [unknown] = this.unread();
    if (unknown !== undefined)
      throw new UnconvertibleError(unknown, 'is not known here, and may be a protection');
  }
}

export const pathText = (path: FieldPath): string =>
  path
    .map((key) => (typeof key === 'string' && /^\w+$/.test(key) ? `.${key}` : `[${key}]`))
    .join('')
    .replace(/^\./, '');
