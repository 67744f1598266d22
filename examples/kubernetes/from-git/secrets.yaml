# Do not commit real values as plain text. Let a tool such as SOPS, Sealed Secrets or External Secrets create these two Secrets.
apiVersion: v1
kind: Secret
metadata: { name: bucket-keys }
stringData:
  AWS_ACCESS_KEY_ID: your-key-id
  AWS_SECRET_ACCESS_KEY: your-secret-key
---
apiVersion: v1
kind: Secret
metadata: { name: billing-password }
stringData:
  password: your-password
