/** Scans the transactions of dtm and transfers its state to Holdfast. */
@NullMarked
package io.holdfast.migration.dtm;

import org.jspecify.annotations.NullMarked;
