/** Parses the requests of dtm's protocols and encodes their errors. */
@NullMarked
package io.holdfast.protocol.dtm;

import org.jspecify.annotations.NullMarked;
