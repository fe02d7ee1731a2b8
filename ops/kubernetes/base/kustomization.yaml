# Base resources of a cluster. An overlay adds the namespace, members, token and image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - statefulset.yaml
  - service.yaml
  - service-nodes.yaml
  - poddisruptionbudget.yaml
  - networkpolicy.yaml
