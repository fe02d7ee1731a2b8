/** The programming model for Java: begin transactions, call branches, and take part in them. */
@NullMarked
package io.holdfast.client;

import org.jspecify.annotations.NullMarked;
