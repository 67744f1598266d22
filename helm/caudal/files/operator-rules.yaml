# Permissions of the operator. A test checks that the operator uses each of them and needs no others.
#   watched      in each watched namespace
#   own          in the namespace of the operator
#   everywhere   in all namespaces, and on resources without a namespace
watched:
  - apiGroups: [caudal.dev]
    resources: [brokerclusters]
    verbs: [get, list, watch]
  - apiGroups: [caudal.dev]
    resources: [brokerpools, brokerbackups]
    verbs: [list, watch]
  # The operator adds and removes its finalizer with patch.
  - apiGroups: [caudal.dev]
    resources: [topics, consumergroups, users, schemas, mirrors]
    verbs: [get, list, watch, patch]
  - apiGroups: [caudal.dev]
    resources: [brokerclusters/status, brokerpools/status, brokerbackups/status, topics/status, consumergroups/status, users/status, schemas/status, mirrors/status]
    verbs: [patch]
  # For ownerReferences with blockOwnerDeletion: the API server checks this permission.
  - apiGroups: [caudal.dev]
    resources: [brokerclusters/finalizers]
    verbs: [update]
  # To adopt an object of a former cluster, the operator changes its owner. The API server may demand the permission to delete it for that.
  - apiGroups: [""]
    resources: [services, configmaps, serviceaccounts]
    verbs: [list, watch, create, patch, delete]
  # Tokens and certificates of the clusters. The operator reads Secrets by name only.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, patch]
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    verbs: [get, create, patch, delete]
  # A claim without a volume is deleted and created again when the storage class or size in the spec changes. A restore creates claims.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots]
    verbs: [get, create, patch]
  # Before the operator replaces a broker, it tests the new pod template with a preflight pod.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  # The operator changes only the Deployments of consoles.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get, create, patch, delete]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [httproutes, tlsroutes]
    verbs: [get, create, patch, delete]
  - apiGroups: [route.openshift.io]
    resources: [routes]
    verbs: [get, create, patch, delete]
  # OpenShift checks this permission for a Route that names its host.
  - apiGroups: [route.openshift.io]
    resources: [routes/custom-host]
    verbs: [create]
  - apiGroups: [apps]
    resources: [deployments/scale, statefulsets/scale]
    verbs: [patch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
own:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
  # The operator's own Deployment becomes the owner of a Lease that it creates.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get]
everywhere:
  # The addresses of nodes, for NodePort listeners, and their zones. The nodes that volumes are on.
  - apiGroups: [""]
    resources: [nodes, persistentvolumes]
    verbs: [list, watch]
  # The leases of other installations of the operator. This one does not manage their namespaces.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch]
