/** Which share of the requests goes where. */
@NullMarked
package io.holdfast.router.rules;

import org.jspecify.annotations.NullMarked;
