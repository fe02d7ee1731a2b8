/** Imports unfinished transactions and outcomes from a dtm server, and stores the settings that continue its behavior. */
@NullMarked
package io.holdfast.dtm.migration;

import org.jspecify.annotations.NullMarked;
