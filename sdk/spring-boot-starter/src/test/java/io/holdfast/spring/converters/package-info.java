@NullMarked
package io.holdfast.spring.converters;

import org.jspecify.annotations.NullMarked;
