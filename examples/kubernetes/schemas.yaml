# The schema of the values of the topic orders, and a type that it shares with others. The order of the two does not matter.
# The BrokerCluster needs `schemaRegistry: {}` in its spec.
apiVersion: caudal.dev/v1alpha1
kind: Schema
metadata: { name: orders-value }
spec:
  clusterRef: { name: main }
  compatibility: FULL_TRANSITIVE
  references:
    - { name: shop.Money, subject: shop-money }
  text: |
    {
      "type": "record", "namespace": "shop", "name": "Order",
      "fields": [
        { "name": "id", "type": "string" },
        { "name": "total", "type": "shop.Money" }
      ]
    }
---
apiVersion: caudal.dev/v1alpha1
kind: Schema
metadata: { name: shop-money }
spec:
  clusterRef: { name: main }
  text: |
    {
      "type": "record", "namespace": "shop", "name": "Money",
      "fields": [
        { "name": "cents", "type": "long" },
        { "name": "currency", "type": "string" }
      ]
    }
