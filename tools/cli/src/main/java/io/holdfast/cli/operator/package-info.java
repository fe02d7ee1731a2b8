/** Commands about a server or cluster as a whole: members, nodes, participants, topics, tenants and backups. */
@NullMarked
package io.holdfast.cli.operator;

import org.jspecify.annotations.NullMarked;
