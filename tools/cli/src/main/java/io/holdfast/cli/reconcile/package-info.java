/** Compares fence tables and prepared XA branches with the coordinator. */
@NullMarked
package io.holdfast.cli.reconcile;

import org.jspecify.annotations.NullMarked;
