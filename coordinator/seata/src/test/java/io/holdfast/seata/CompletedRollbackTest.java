package io.holdfast.seata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompletedRollbackTest {

    @Test
    void survivesTheRelayBetweenNodes() {
        CompletedRollback rollback = new CompletedRollback("10.0.0.5:8091:4711", Long.MAX_VALUE);

        assertThat(CompletedRollback.decode(rollback.encode())).isEqualTo(rollback);
    }
}
