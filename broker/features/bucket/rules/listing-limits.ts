// The size of a page in the listing of a partition. A leader deletes about as many objects before it lists again.
// Simulations lower it, so that their short logs are listed like long ones.

export const listingLimits: { readonly pageKeys: number } = { pageKeys: 1_000 };
