/** JSON without data binding, so that applications need only jackson-core. Not part of the API. */
@NullMarked
package io.holdfast.router.internal.json;

import org.jspecify.annotations.NullMarked;
