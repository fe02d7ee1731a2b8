/** Checks whether Seata's clients can switch to another coordinator. */
@NullMarked
package io.holdfast.cli.seata;

import org.jspecify.annotations.NullMarked;
