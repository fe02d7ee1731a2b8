/** Spring Cloud Alibaba services that use Seata's client and nothing of Holdfast. */
@NullMarked
package io.holdfast.conformance.alibaba;

import org.jspecify.annotations.NullMarked;
