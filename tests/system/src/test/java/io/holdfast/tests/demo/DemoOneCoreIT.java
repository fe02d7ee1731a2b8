package io.holdfast.tests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The default demo on a slow machine. */
@Tag("nightly")
@Timeout(600)
class DemoOneCoreIT {

    @Test
    void rejectsUnderTwoPercentAsOverloaded(@TempDir Path directory) throws Exception {
        DemoProcess demo = DemoProcess.startOnOneCore(directory, "--seed=7");

        JsonNode report = demo.awaitSuccess(Duration.ofMinutes(9));

        System.out.println(demo.said());
        int placed = report.at("/orders/placed").asInt();
        assertThat(placed).as("enough orders for every check").isGreaterThanOrEqualTo(600);
        assertThat(report.at("/orders/rejectedByReason/overloaded").asDouble() / placed).isLessThan(0.02);
        assertThat(report.at("/coordinator/kills").asInt()).isEqualTo(3);
    }
}
