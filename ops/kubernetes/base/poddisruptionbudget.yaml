apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
spec:
  # Evicting a second node would lose the quorum.
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
