/** Lists the row locks of Seata's clients and the requests that wait for them. */
@NullMarked
package io.holdfast.admin.lock;

import org.jspecify.annotations.NullMarked;
