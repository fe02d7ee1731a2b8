/** What the engines know about a transaction. */
@NullMarked
package io.holdfast.router.engine;

import org.jspecify.annotations.NullMarked;
