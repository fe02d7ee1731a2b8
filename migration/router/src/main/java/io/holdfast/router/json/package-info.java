/** JSON without a mapper. */
@NullMarked
package io.holdfast.router.json;

import org.jspecify.annotations.NullMarked;
