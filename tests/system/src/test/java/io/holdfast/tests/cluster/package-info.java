/** Tests of clusters with real processes. */
@NullMarked
package io.holdfast.tests.cluster;

import org.jspecify.annotations.NullMarked;
