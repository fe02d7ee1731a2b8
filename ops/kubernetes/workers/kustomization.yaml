# Workers that call participants for a cluster; see docs/operations/workers.md. An overlay adds the namespace, nodes, token and image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - deployment.yaml
  - poddisruptionbudget.yaml
