/** Connects the module for Seata's clients with the engine, the cluster and the service registry. */
@NullMarked
package io.holdfast.node.seata;

import org.jspecify.annotations.NullMarked;
