/** What the proxy and the controller share: access to the journal and the engines, and their common options. */
@NullMarked
package io.holdfast.migration;

import org.jspecify.annotations.NullMarked;
