# Processes that make the calls for a group: docs/operations/workers.md. An overlay adds what it alone knows: namespace, nodes, token, image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - deployment.yaml
  - poddisruptionbudget.yaml
