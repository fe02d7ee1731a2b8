/** Routing rules in etcd, for the controller and the commands. */
@NullMarked
package io.holdfast.move.etcd;

import org.jspecify.annotations.NullMarked;
