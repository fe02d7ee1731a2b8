/** Sends each request of a service to one of two engines, and keeps it there. */
@NullMarked
package io.holdfast.router;

import org.jspecify.annotations.NullMarked;
