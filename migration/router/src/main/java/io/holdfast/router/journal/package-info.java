/** Database access of the router. Applications need only {@link io.holdfast.router.journal.JournalException}. */
@NullMarked
package io.holdfast.router.journal;

import org.jspecify.annotations.NullMarked;
