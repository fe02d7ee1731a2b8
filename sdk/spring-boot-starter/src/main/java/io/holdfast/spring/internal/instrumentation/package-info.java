/** Installs the runtime checks in JdbcTemplate, jOOQ, MyBatis and Hibernate. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.instrumentation;

import org.jspecify.annotations.NullMarked;
