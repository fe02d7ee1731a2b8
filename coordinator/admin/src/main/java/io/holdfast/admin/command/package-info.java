/** Operator commands: their consequences, their log, and one command for many transactions. */
@NullMarked
package io.holdfast.admin.command;

import org.jspecify.annotations.NullMarked;
