/** Imports rules from etcd. Not part of the API. */
@NullMarked
package io.holdfast.router.internal.etcd;

import org.jspecify.annotations.NullMarked;
