/** dtm's three protocols: HTTP, JSON-RPC and gRPC. Each converts its requests to a {@code DtmRequest}, and encodes the {@code DtmResult}. */
@NullMarked
package io.holdfast.dtm.wire;

import org.jspecify.annotations.NullMarked;
