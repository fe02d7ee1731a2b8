/**
 * The processor's rules. A {@code TypeRule} checks declarations after the last processing round, in any compiler. A {@code BodyRule} needs
 * javac's tree API. Spring, Jakarta and client types are matched by name, so they are not dependencies. Not part of the public API.
 */
@NullMarked
package io.holdfast.processor.internal;

import org.jspecify.annotations.NullMarked;
