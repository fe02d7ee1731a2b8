/** Tests of metrics, alerts and runbooks with real processes. */
@NullMarked
package io.holdfast.tests.monitoring;

import org.jspecify.annotations.NullMarked;
