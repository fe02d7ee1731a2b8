/** Tests of dtm's protocols and unmodified clients with real processes. */
@NullMarked
package io.holdfast.tests.dtm;

import org.jspecify.annotations.NullMarked;
