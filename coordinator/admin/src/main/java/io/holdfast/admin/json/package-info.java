/** The JSON conventions of the native API, for the records that it returns. */
@NullMarked
package io.holdfast.admin.json;

import org.jspecify.annotations.NullMarked;
