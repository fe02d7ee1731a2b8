@NullMarked
package io.holdfast.cli.seata;

import org.jspecify.annotations.NullMarked;
