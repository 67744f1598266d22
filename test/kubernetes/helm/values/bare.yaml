# Everything optional is disabled: roles, definitions and policies come from elsewhere.
crds: { upgrade: false }
releaseFinalizers: { enabled: false }
serviceAccount: { create: false, name: given }
rbac: { create: false }
podDisruptionBudget: { enabled: false }
networkPolicy: { enabled: false }
tests: { enabled: false }
