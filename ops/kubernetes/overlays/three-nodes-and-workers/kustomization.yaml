# The three-nodes overlay, plus workers that call the participants. Both use the "token" file of three-nodes:
#   openssl rand -hex 32 >ops/kubernetes/overlays/three-nodes/token
#   kubectl apply -k ops/kubernetes/overlays/three-nodes-and-workers
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: holdfast
resources:
  - ../three-nodes
  - ../../workers
# Repeated here because the image setting of three-nodes does not apply to the workers.
components:
  - ../../image
