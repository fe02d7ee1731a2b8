/** dtm's endpoints for operators: queries, listings, and the commands that retry or stop transactions. */
@NullMarked
package io.holdfast.dtm.query;

import org.jspecify.annotations.NullMarked;
