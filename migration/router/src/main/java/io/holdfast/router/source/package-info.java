/** The etcd client of the router. Not intended for applications. */
@NullMarked
package io.holdfast.router.source;

import org.jspecify.annotations.NullMarked;
