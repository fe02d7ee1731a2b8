/** Groups the unfinished transactions by what they wait for. */
@NullMarked
package io.holdfast.admin.overview;

import org.jspecify.annotations.NullMarked;
