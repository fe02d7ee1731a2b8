/** Tests of a Spring Boot application whose local commit decides its global transactions. */
@NullMarked
package io.holdfast.tests.localcommit;

import org.jspecify.annotations.NullMarked;
