@NullMarked
package io.holdfast.client.internal.remote;

import org.jspecify.annotations.NullMarked;
