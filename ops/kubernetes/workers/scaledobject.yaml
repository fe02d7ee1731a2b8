# Lets KEDA run as many workers as the leader requests; see docs/operations/scaling.md. Requires workers.elsewhere on the nodes.
# It is not part of the kustomization, because it needs KEDA's custom resources:
#   kubectl -n holdfast apply -f ops/kubernetes/workers/scaledobject.yaml
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: holdfast-worker
spec:
  scaleTargetRef:
    name: holdfast-worker
  minReplicaCount: 1
  # At least workers.elsewhere.most. KEDA's default is 100.
  maxReplicaCount: 324
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleUp:
          # By default, the number can only double every 15 seconds.
          policies:
            - type: Pods
              value: 324
              periodSeconds: 15
        scaleDown:
          # The leader already reduces the number gradually.
          stabilizationWindowSeconds: 60
  triggers:
    - type: prometheus
      metricType: AverageValue
      metadata:
        serverAddress: http://prometheus.monitoring:9090
        # Two nodes can have the series for one scrape after a leader change. Add a selector if Prometheus scrapes several clusters.
        query: max(holdfast_workers_wanted)
        threshold: "1"
        # Missing data keeps the current number instead of counting as 0.
        ignoreNullValues: "false"
