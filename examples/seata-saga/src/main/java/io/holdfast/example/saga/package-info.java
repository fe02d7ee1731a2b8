/** A fence for Seata's Sagas, and a service that uses it. */
@NullMarked
package io.holdfast.example.saga;

import org.jspecify.annotations.NullMarked;
