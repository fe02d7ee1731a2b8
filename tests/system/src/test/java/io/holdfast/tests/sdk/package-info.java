/** Tests of the Java SDK with real processes. */
@NullMarked
package io.holdfast.tests.sdk;

import org.jspecify.annotations.NullMarked;
