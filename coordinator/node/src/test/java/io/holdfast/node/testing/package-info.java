@NullMarked
package io.holdfast.node.testing;

import org.jspecify.annotations.NullMarked;
