# With this file, `namePrefix` and `nameSuffix` of kustomize also change the references between Caudal's resources. Copy it next to your
# kustomization.yaml, and add there: `configurations: [kustomize-names.yaml]`.
nameReference:
  - group: caudal.dev
    kind: BrokerCluster
    fieldSpecs:
      - { group: caudal.dev, path: spec/clusterRef/name }
  - kind: Deployment
    fieldSpecs:
      - { group: caudal.dev, kind: ConsumerGroup, path: spec/scale/targetRef/name }
  - kind: StatefulSet
    fieldSpecs:
      - { group: caudal.dev, kind: ConsumerGroup, path: spec/scale/targetRef/name }
