/** Recognizes the listeners of ended transactions, whose exceptions Spring only logs. */
@NullMarked
package io.holdfast.spring.internal.listener;

import org.jspecify.annotations.NullMarked;
