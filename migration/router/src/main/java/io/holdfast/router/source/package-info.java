/** Settings that are kept in etcd. */
@NullMarked
package io.holdfast.router.source;

import org.jspecify.annotations.NullMarked;
