/** The tables in the database of the caller. */
@NullMarked
package io.holdfast.router.journal;

import org.jspecify.annotations.NullMarked;
