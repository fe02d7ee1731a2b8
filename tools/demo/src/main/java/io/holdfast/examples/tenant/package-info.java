/** The tenants of the shop: their names, SQL users and tokens. */
@NullMarked
package io.holdfast.examples.tenant;

import org.jspecify.annotations.NullMarked;
