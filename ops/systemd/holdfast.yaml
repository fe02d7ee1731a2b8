# Node n1 of three: /etc/holdfast/holdfast.yaml. On n2 and n3 only "listen" and "cluster.node" differ.

# Below the state directory of the unit. Give it a disk of its own.
data: /var/lib/holdfast/data

# If the disk is not mounted, the directory is empty. This setting keeps the server from starting there without its data.
# docs/operations/install.md explains the first start.
store:
  mustExist: true

# Address for requests. The port must equal that of this node's URL below.
listen: 10.0.0.1
port: 36789

# The same file on all nodes. It has one token, or several while one replaces another: each on its own line, with at least 16 characters.
# Owner root, group holdfast, mode 0640.
tokenFile: /etc/holdfast/token

# Only these participants may be called. Replace the example by your networks and hosts.
allow:
  - 10.0.1.0/24

# Allows connections without TLS. Use it only where a private network, a VPN or a firewall protects the traffic between the nodes and from
# clients, and keeps other machines away from port 36791, which checks no token. With "tls" requests are still encrypted; the URLs below
# then begin with https.
insecure: true
# tls:
#   certificate: /etc/holdfast/tls.crt
#   key: /etc/holdfast/tls.key

# How long a stop waits for requests in progress. TimeoutStopSec of the unit must be much longer.
drainMillis: 10_000

# Use another disk, and add the directory to ReadWritePaths= of the unit.
# backup:
#   directory: /mnt/backups/holdfast

cluster:
  node: n1
  members:                # id, address of the log, address for requests; the same on every node
    - n1 10.0.0.1:36791 http://10.0.0.1:36789
    - n2 10.0.0.2:36791 http://10.0.0.2:36789
    - n3 10.0.0.3:36791 http://10.0.0.3:36789
