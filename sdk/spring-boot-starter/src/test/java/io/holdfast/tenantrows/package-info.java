/** An entity that the tests which scan the starter's package must not find. */
@NullMarked
package io.holdfast.tenantrows;

import org.jspecify.annotations.NullMarked;
