/** Reports on attempts, participants, recent load and nodes, for the console and the command line. */
@NullMarked
package io.holdfast.admin.monitoring;

import org.jspecify.annotations.NullMarked;
