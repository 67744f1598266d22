# Consumers that read the orders as the group billing. On SIGTERM a consumer leaves its group, so that the others take over at once.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: order-consumer
  labels: { app.kubernetes.io/name: order-consumer }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: order-consumer }
  template:
    metadata:
      labels: { app.kubernetes.io/name: order-consumer }
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: consumer
          image: caudal-example:dev
          args: [consumer.ts]
          env:
            - { name: KAFKA_BOOTSTRAP_SERVERS, value: "main-bootstrap:9092" }
            - { name: TOPIC, value: orders }
            - { name: GROUP, value: billing }
            # Duration of the work on one order, in milliseconds.
            - { name: WORK_MS, value: "50" }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 20m, memory: 64Mi }
            limits: { memory: 128Mi }
