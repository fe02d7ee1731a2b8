/** dtm's data formats: the fields of requests, the texts of results, and the JSON of transactions. */
@NullMarked
package io.holdfast.dtm.format;

import org.jspecify.annotations.NullMarked;
