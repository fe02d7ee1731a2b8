@NullMarked
package io.holdfast.node.backup;

import org.jspecify.annotations.NullMarked;
