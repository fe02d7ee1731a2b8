/** Tests of backups, data tools and shutdown with real processes. */
@NullMarked
package io.holdfast.tests.operations;

import org.jspecify.annotations.NullMarked;
