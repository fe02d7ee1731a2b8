package io.holdfast.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.market.Market;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutomaticRateTest {

    @ParameterizedTest
    @CsvSource({"60,0,false,1000,60", "60,0,false,50,20", "60,0,false,3,10", "45,0,false,3,14", "5,0,false,3,60",
            "3600,0,false,0.1,1", "60,3,false,3,30", "60,127,false,3,10", "100,0,true,3,30"})
    void followsTheWarmUpWithoutSkippingChecks(int seconds, int tenants, boolean move, double measured, int expected) {
        DemoSettings settings = new DemoSettings(seconds, 1, 7, true, 3, 1, 0, Components.EMBEDDED,
                Path.of("report.json"), PlantedBug.NONE, move, null, Market.DEFAULT_KINDS, tenants, true, false, 0);

        assertThat(AutomaticRate.choose(settings, measured)).isEqualTo(expected);
    }
}
