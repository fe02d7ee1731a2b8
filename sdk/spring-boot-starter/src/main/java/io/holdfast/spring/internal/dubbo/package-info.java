/** Propagates the global transaction over Apache Dubbo, which loads these classes from {@code META-INF/dubbo}. They are wrappers, because
 * filters can be removed with {@code filter="-default"} and do not see mocks. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.dubbo;

import org.jspecify.annotations.NullMarked;
