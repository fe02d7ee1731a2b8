apiVersion: apps/v1
kind: Deployment
metadata:
  name: holdfast-worker
  labels:
    app.kubernetes.io/name: holdfast-worker
spec:
  # Remove this line if scaledobject.yaml controls the number.
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast-worker
  template:
    metadata:
      labels:
        app.kubernetes.io/name: holdfast-worker
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # On shutdown, a worker returns the calls it has not started and finishes the others.
      # Keep this above the longest call timeout.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: holdfast-worker
      containers:
        - name: worker
          image: holdfast
          # The worker connects to every node and receives calls from the leader. --allow must match the nodes' setting. As on the
          # nodes, --insecure assumes that traffic is encrypted externally.
          args:
            - worker
            - --name
            - $(POD_NAME)
            - --server
            - holdfast-0.holdfast-nodes:36789,holdfast-1.holdfast-nodes:36789,holdfast-2.holdfast-nodes:36789
            - --allow
            - 10.0.0.0/8
            - --token-file
            - /run/holdfast/token
            - --insecure
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: JDK_JAVA_OPTIONS
              value: "-XX:MaxRAMPercentage=50"
          # No probes: a worker opens no port, reconnects automatically, and exits on fatal errors.
          resources:
            requests:
              cpu: 500m
              memory: 512Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: token
              mountPath: /run/holdfast
              readOnly: true
            # Native libraries are extracted here.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: token
          secret:
            secretName: holdfast-token
            defaultMode: 0440
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
