/** Classifies SQL statements and observes JDBC connections. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.jdbc;

import org.jspecify.annotations.NullMarked;
