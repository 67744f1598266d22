/** Policies for the routes that tests define. */

export const plainPolicy = { guard: 'open', quota: { kind: 'request' }, isWrite: false } as const;

export const producePolicy = { guard: 'open', quota: { kind: 'produce' }, isWrite: true } as const;
