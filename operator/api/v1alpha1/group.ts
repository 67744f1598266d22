/** The API group, and the names of labels, annotations, finalizers and field managers that the operator uses. */

export const group = 'caudal.dev';
export const version = 'v1alpha1';
export const apiVersion: `${typeof group}/${typeof version}` = `${group}/${version}`;

/** Field managers for server-side apply: the first for specs of other kinds, the second for the status of Caudal's own kinds. */
export const fieldManager = 'caudal-operator';
export const statusManager = 'caudal-operator-status';

/** Label on every object that belongs to a BrokerCluster. The value is the name of the BrokerCluster. */
export const clusterLabel = 'caudal.dev/cluster';
/** Label on the Secret of a User. The value is the name of the User. */
export const userLabel = 'caudal.dev/user';
/** Annotation on the same Secret: the keys of the labels and annotations that it has from `spec.secretTemplate`. */
export const templateKeysAnnotation = 'caudal.dev/template-keys';
/** Finalizer of a Topic, ConsumerGroup, User or Schema. It is removed when the deletion has had its effect in the brokers. */
export const finalizer = 'caudal.dev/protection';
/** Label on the Lease of each installation of the operator. */
export const installationLabel = 'caudal.dev/installation';
/** Annotation on the same Lease: the namespaces that the installation watches, separated by commas. Empty means all. */
export const namespacesAnnotation = 'caudal.dev/namespaces';
/** Annotation with the id of the approved plan in `status.plan`, used if `spec.approval` is Manual. */
export const approveAnnotation = 'caudal.dev/approve';
/** Annotation on a Topic: `status.deletedTopic.id` of the deleted topic that should come back. */
export const undeleteAnnotation = 'caudal.dev/undelete';
/** Annotation on a BrokerCluster: the id of the cluster whose data are lost, and which may start again without data. */
export const beginAnewAnnotation = 'caudal.dev/begin-anew';
/** Annotation on a BrokerCluster whose volumes are lost: it is restored from its bucket. The condition Ready has the value to set. */
export const restoreAnnotation = 'caudal.dev/restore-from-bucket';
/** Annotation on a BrokerCluster: its restore may take the bucket from the owner that the value names. The condition Ready has the value. */
export const takeOverAnnotation = 'caudal.dev/take-over-bucket';
/** Annotation on a BrokerCluster: the ids of the brokers that stop, and whose volumes get a pod for offline repairs. */
export const repairAnnotation = 'caudal.dev/repair';
/** Annotation on a BrokerCluster: each new value restarts all brokers, one after the other. */
export const restartAnnotation = 'caudal.dev/restart';
/** Annotation on a BrokerCluster: each new value replaces its certificate authorities. */
export const replaceAuthorityAnnotation = 'caudal.dev/replace-authority';
