# Shared by all nodes; --node sets the node ID.

# A subdirectory, because the volume root may contain lost+found.
data: /var/lib/holdfast/data

# A pod cannot start without its volume, so an empty volume is always a new or replacement volume. Set this to true for hostPath
# volumes.
store:
  mustExist: false

listen: 0.0.0.0
port: 36789
tokenFile: /run/holdfast/token

# Participants that the server may call. Replace this with the addresses or names of your pods and services.
allow:
  - 10.0.0.0/8

# Allows connections without TLS, so a service mesh or the cluster network must encrypt client and node traffic. The Raft port 36791
# does not check tokens; networkpolicy.yaml restricts access to it.
insecure: true

# Maximum time to wait for in-flight requests during shutdown. Keep it well below terminationGracePeriodSeconds.
drainMillis: 10_000

cluster:
  # Fully qualified names let each pod resolve its own name without DNS. The cluster stores these names, so they must not change. They
  # assume the namespace "holdfast" and the cluster domain "cluster.local".
  members:                # ID, Raft address, API URL
    - holdfast-0 holdfast-0.holdfast-nodes.holdfast.svc.cluster.local:36791 http://holdfast-0.holdfast-nodes.holdfast.svc.cluster.local:36789
    - holdfast-1 holdfast-1.holdfast-nodes.holdfast.svc.cluster.local:36791 http://holdfast-1.holdfast-nodes.holdfast.svc.cluster.local:36789
    - holdfast-2 holdfast-2.holdfast-nodes.holdfast.svc.cluster.local:36791 http://holdfast-2.holdfast-nodes.holdfast.svc.cluster.local:36789
