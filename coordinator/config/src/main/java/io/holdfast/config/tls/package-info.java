/** Files with certificates and keys, and the authorities that a node or a client trusts. */
@NullMarked
package io.holdfast.config.tls;

import org.jspecify.annotations.NullMarked;
