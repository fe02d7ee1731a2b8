# Location of the image built from ops/container/Containerfile. Applies to both nodes and workers.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
images:
  - name: holdfast
    newName: holdfast
    newTag: 0.1.0
