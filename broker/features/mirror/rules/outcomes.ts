// Names the empty strings in the stored state and in the reports of a mirror. Their fields cannot be null.

/** The `failure` of a partition whose copy can go on. */
export const noFailure = '';

/** The `cause` of a report without a problem. */
export const noProblem = '';

/** The `topic` of a problem that concerns no single topic. */
export const wholeMirror = '';
