/** Implementation of the router. Not part of the API: these types may change in any release. */
@NullMarked
package io.holdfast.router.internal;

import org.jspecify.annotations.NullMarked;
