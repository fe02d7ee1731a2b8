/** The migration of a complete dtm platform, with each host in its own network namespace. */
@NullMarked
package io.holdfast.tests.move.platform;

import org.jspecify.annotations.NullMarked;
