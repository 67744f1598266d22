// The answer of a feature that may hold back the members of a group. After `wait`, the member retries.

export type JoinVerdict = { readonly kind: 'join' } | { readonly kind: 'wait'; readonly reason: string };
