apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
spec:
  # As many as there are members in the configuration. Neither may change in a running group.
  replicas: 3
  serviceName: holdfast-nodes
  # No node is ready before a majority is there.
  podManagementPolicy: Parallel
  # Before the next node is replaced, this one has caught up.
  minReadySeconds: 10
  updateStrategy:
    type: RollingUpdate
  # A node that comes back without its data must not come back at all: docs/operations/cluster.md.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
  template:
    metadata:
      labels:
        app.kubernetes.io/name: holdfast
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Five seconds of preStop, drainMillis of the configuration, and what closing log and store takes.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
        # No outgoing connection of the pod gets these, so they are free when the container starts again.
        sysctls:
          - name: net.ipv4.ip_local_reserved_ports
            value: "36789-36791"
      affinity:
        podAntiAffinity:
          # Two nodes on one machine would die together, and with them the majority.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: holdfast
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: holdfast
      containers:
        - name: holdfast
          image: holdfast
          # The pod's name is the id of the node; everything else is the same for all.
          args: ["server", "--config", "/etc/holdfast/holdfast.yaml", "--node", "$(POD_NAME)"]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # The other half of the memory is for the store and for its files.
            - name: JDK_JAVA_OPTIONS
              value: "-XX:MaxRAMPercentage=50"
          ports:
            - name: api
              containerPort: 36789
            - name: log
              containerPort: 36791
          # Answered from the moment that the port is open, while the log is still read.
          startupProbe:
            httpGet:
              path: /health/live
              port: api
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /health/live
              port: api
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # No while nobody leads, and from the SIGTERM on.
          readinessProbe:
            httpGet:
              path: /health/ready
              port: api
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:
              # Until nobody is sent here any more. Who is all the same gets 503 "draining", and asks again.
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: "1"
              memory: 4Gi
            limits:
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /var/lib/holdfast
            - name: config
              mountPath: /etc/holdfast
              readOnly: true
            - name: token
              mountPath: /run/holdfast
              readOnly: true
            # Libraries in machine code are unpacked here.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: holdfast-config
        - name: token
          secret:
            secretName: holdfast-token
            defaultMode: 0440
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 20Gi
