/** Routes requests between two transaction engines during a migration. Start with {@link io.holdfast.router.Router}. */
@NullMarked
package io.holdfast.router;

import org.jspecify.annotations.NullMarked;
