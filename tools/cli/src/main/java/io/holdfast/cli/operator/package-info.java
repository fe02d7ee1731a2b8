/** Commands for operators, over the REST interface of a running server: transactions, members of a group, backups. */
@NullMarked
package io.holdfast.cli.operator;

import org.jspecify.annotations.NullMarked;
