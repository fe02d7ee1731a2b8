/** The proxy that routes the requests of dtm's clients during a migration: {@code holdfast route}. */
@NullMarked
package io.holdfast.proxy;

import org.jspecify.annotations.NullMarked;
