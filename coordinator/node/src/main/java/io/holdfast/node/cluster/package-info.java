/** What the nodes of a group do for each other over their request ports: forward requests to the leader, transfer snapshots. */
@NullMarked
package io.holdfast.node.cluster;

import org.jspecify.annotations.NullMarked;
