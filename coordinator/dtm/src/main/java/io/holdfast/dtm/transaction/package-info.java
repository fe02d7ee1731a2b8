/** One class for each transaction type, which converts requests to commands, and replies to dtm's results. {@code DtmHandlers} selects it. */
@NullMarked
package io.holdfast.dtm.transaction;

import org.jspecify.annotations.NullMarked;
