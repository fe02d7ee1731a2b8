/** Shared parts of the services: HTTP endpoint, fence, fault injection. */
@NullMarked
package io.holdfast.examples.participant;

import org.jspecify.annotations.NullMarked;
