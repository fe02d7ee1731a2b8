/** Checks the code and the databases of an application, mostly at startup. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.check;

import org.jspecify.annotations.NullMarked;
