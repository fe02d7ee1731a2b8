# Node n1 of a three-node cluster: install as /etc/holdfast/holdfast.yaml. On n2 and n3, change only "listen" and "cluster.node".

# Inside the unit's state directory. Use a dedicated disk.
data: /var/lib/holdfast/data

# Prevents startup with an empty store when the disk is not mounted. See docs/operations/install.md for the first start.
store:
  mustExist: true

# API address. The port must match this node's URL below.
listen: 10.0.0.1
port: 36789

# Identical on all nodes: one token of at least 16 characters per line. List several tokens during a rotation.
# Owner root, group holdfast, mode 0640.
tokenFile: /etc/holdfast/token

# Participants that the server may call. Replace the example with your networks and hosts.
allow:
  - 10.0.1.0/24

# Allows connections without TLS. Use it only if a private network, VPN or firewall protects client and node traffic and restricts
# access to the Raft port 36791, which does not check tokens. You can still set "tls" to encrypt API traffic; the URLs below must then
# use https.
insecure: true
# tls:
#   certificate: /etc/holdfast/tls.crt
#   key: /etc/holdfast/tls.key

# Maximum time to wait for in-flight requests during shutdown. Keep it well below the unit's TimeoutStopSec.
drainMillis: 10_000

# Use a separate disk, and add the directory to the unit's ReadWritePaths=.
# backup:
#   directory: /mnt/backups/holdfast

cluster:
  node: n1
  members:                # ID, Raft address, API URL; the same on every node
    - n1 10.0.0.1:36791 http://10.0.0.1:36789
    - n2 10.0.0.2:36791 http://10.0.0.2:36789
    - n3 10.0.0.3:36791 http://10.0.0.3:36789
