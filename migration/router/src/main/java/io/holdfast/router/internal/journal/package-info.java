/** The tables of the journal and the rules. Not part of the API. */
@NullMarked
package io.holdfast.router.internal.journal;

import org.jspecify.annotations.NullMarked;
