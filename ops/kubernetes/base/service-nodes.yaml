# Headless service that gives each node a stable DNS name.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-nodes
  labels:
    app.kubernetes.io/name: holdfast
spec:
  clusterIP: None
  # Nodes must reach each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: holdfast
  ports:
    - name: log
      port: 36791
      targetPort: log
    # Nodes also forward API requests to each other.
    - name: api
      port: 36789
      targetPort: api
