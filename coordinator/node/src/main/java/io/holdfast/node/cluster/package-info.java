/** What the nodes of a cluster do for each other over their API ports: bootstrap, membership, status, forwarding to the leader, and snapshots. */
@NullMarked
package io.holdfast.node.cluster;

import org.jspecify.annotations.NullMarked;
