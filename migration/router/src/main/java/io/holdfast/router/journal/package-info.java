/** The failure of the router's journal. */
@NullMarked
package io.holdfast.router.journal;

import org.jspecify.annotations.NullMarked;
