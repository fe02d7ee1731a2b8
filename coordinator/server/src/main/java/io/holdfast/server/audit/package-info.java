/** The audit log of commands, refusals and settings changes. */
@NullMarked
package io.holdfast.server.audit;

import org.jspecify.annotations.NullMarked;
