/** Tenant isolation on a server process. */
@NullMarked
package io.holdfast.tests.tenants;

import org.jspecify.annotations.NullMarked;
