// A set that usually has one member. That member stands for the set, which saves about 200 bytes for each schema.

export type Few<Member extends object> = Member | Set<Member> | undefined;

export function withMember<Member extends object>(few: Few<Member>, member: Member): Few<Member> {
  if (few === undefined) return member;
  return few instanceof Set ? few.add(member) : new Set([few, member]);
}

export function withoutMember<Member extends object>(few: Few<Member>, member: Member): Few<Member> {
  if (!(few instanceof Set)) return few === member ? undefined : few;
  few.delete(member);
  return few.size === 0 ? undefined : few;
}

export function membersOf<Member extends object>(few: Few<Member>): Iterable<Member> {
  if (few === undefined) return [];
  return few instanceof Set ? few : [few];
}

export function sizeOfFew(few: Few<object>): number {
  if (few === undefined) return 0;
  return few instanceof Set ? few.size : 1;
}

export class FewByKey<Key, Member extends object> {
  readonly #members = new Map<Key, Few<Member>>();

  get size(): number {
    return this.#members.size;
  }

  has(key: Key): boolean {
    return this.#members.has(key);
  }

  get(key: Key): Iterable<Member> {
    return membersOf(this.#members.get(key));
  }

  add(key: Key, member: Member): void {
    this.#members.set(key, withMember(this.#members.get(key), member));
  }

  delete(key: Key, member: Member): void {
    const rest = withoutMember(this.#members.get(key), member);
    if (rest === undefined) this.#members.delete(key);
    else this.#members.set(key, rest);
  }
}
