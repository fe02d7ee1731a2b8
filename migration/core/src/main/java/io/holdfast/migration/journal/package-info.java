/** The records in the journal that both the proxy and the controller use. */
@NullMarked
package io.holdfast.migration.journal;

import org.jspecify.annotations.NullMarked;
