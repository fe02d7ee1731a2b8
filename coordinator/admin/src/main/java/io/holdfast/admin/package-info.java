/** What operators ask of a server, independent of the protocol. Each job has a subpackage; this one holds what they share. */
@NullMarked
package io.holdfast.admin;

import org.jspecify.annotations.NullMarked;
