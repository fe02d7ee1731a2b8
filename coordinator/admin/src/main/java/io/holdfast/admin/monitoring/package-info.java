/** Reports call attempts, participants, load and the status of nodes, and logs when a problem begins and ends. */
@NullMarked
package io.holdfast.admin.monitoring;

import org.jspecify.annotations.NullMarked;
