/** Reads the proxies, fields and bytecode of application beans to find out what a method can call. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.analysis;

import org.jspecify.annotations.NullMarked;
