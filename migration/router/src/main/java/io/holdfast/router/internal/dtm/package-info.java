/** The client for dtm's HTTP protocol, which Holdfast also serves. Not part of the API. */
@NullMarked
package io.holdfast.router.internal.dtm;

import org.jspecify.annotations.NullMarked;
