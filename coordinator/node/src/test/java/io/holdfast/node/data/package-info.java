@NullMarked
package io.holdfast.node.data;

import org.jspecify.annotations.NullMarked;
