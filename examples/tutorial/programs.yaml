# The producer and the consumer of docs/start/tutorial.md. `make example-image` builds their image.
apiVersion: apps/v1
kind: Deployment
metadata: { name: producer }
spec:
  selector:
    matchLabels: { app: producer }
  template:
    metadata:
      labels: { app: producer }
    spec:
      # The producer does not handle SIGTERM, and has nothing to save.
      terminationGracePeriodSeconds: 1
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: producer
          image: caudal-example:dev
          args: [tutorial/producer.ts]
          env: [{ name: KAFKA_BOOTSTRAP_SERVERS, value: "main-bootstrap:9092" }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: consumer }
spec:
  selector:
    matchLabels: { app: consumer }
  template:
    metadata:
      labels: { app: consumer }
    spec:
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: consumer
          image: caudal-example:dev
          args: [tutorial/consumer.ts]
          env: [{ name: KAFKA_BOOTSTRAP_SERVERS, value: "main-bootstrap:9092" }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
