/**
 * Unmodified Seata clients against the packaged server and real databases.
 *
 * <p>
 * {@code -Dholdfast.seata=VERSION} selects the client, and {@code -Dholdfast.databases=MARIADB} or {@code POSTGRESQL} a single database. The
 * output of all processes is kept in {@code target/logs}.
 */
@NullMarked
package io.holdfast.conformance.seata;

import org.jspecify.annotations.NullMarked;
