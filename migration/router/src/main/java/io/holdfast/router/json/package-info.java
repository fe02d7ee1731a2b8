/** JSON support of the router. Not intended for applications. */
@NullMarked
package io.holdfast.router.json;

import org.jspecify.annotations.NullMarked;
