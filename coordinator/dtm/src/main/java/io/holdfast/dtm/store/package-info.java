/** What all transaction types share: begins and lookups, and the stored settings for the case and expiry of gids and the order of calls. */
@NullMarked
package io.holdfast.dtm.store;

import org.jspecify.annotations.NullMarked;
