package io.holdfast.cli.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeataXidsTest {

    @Test
    void gidIsFoundInTheNamesOfBothDatabases() {
        assertThat(SeataXids.gidOf("10.0.0.5:8091:42 -43")).contains("10.0.0.5:8091:42");
        assertThat(SeataXids.gidOf("9752_MTAuMC4wLjU6ODA5MTo0Mg==_LTQz")).contains("10.0.0.5:8091:42");
    }

    @Test
    void otherNamesAreLeftAlone() {
        assertThat(SeataXids.gidOf("order-4711-01")).isEmpty();
        assertThat(SeataXids.gidOf("9752_A_LTQz")).isEmpty();
    }
}
