/** The etcd client that the server, the router and the migration controller share. Not intended for applications. */
@NullMarked
package io.holdfast.etcd;

import org.jspecify.annotations.NullMarked;
