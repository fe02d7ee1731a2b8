/** Each risk of the health report on real servers: found, fixed and gone. */
@NullMarked
package io.holdfast.tests.doctor;

import org.jspecify.annotations.NullMarked;
