package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;

@HoldfastTest(strict = true)
class UnusedFaultsTest {

    @SuppressWarnings("NullAway.Init") // set by the extension below
    private ExtensionContext context;
    private Stock stock;

    @RegisterExtension
    final BeforeEachCallback contextCapture = current -> context = current;

    @BeforeEach
    void stub(Holdfast holdfast) {
        stock = holdfast.branch(Stock.class);
    }

    private void orderAndEndTest(Holdfast holdfast) {
        holdfast.tcc().and(stock::reserve, "tea").run().get();
        new HoldfastExtension().afterEach(context);
    }

    @Test
    void partlyUsedOutagePasses(Holdfast holdfast, TestCoordinator coordinator) {
        coordinator.on(stock::sell).fails(100);

        assertThatCode(() -> orderAndEndTest(holdfast)).doesNotThrowAnyException();
    }

    @Nested
    class InheritedStrictness {
        @Test
        void unusedFaultsFailTheTest(Holdfast holdfast, TestCoordinator coordinator) {
            coordinator.on(stock::release).fails(3);
            coordinator.on(stock::sell).fails(1);
            coordinator.on(stock::sell).crashes();

            assertThatThrownBy(() -> orderAndEndTest(holdfast)).isInstanceOf(AssertionError.class)
                    .hasMessageContaining("affected no call: cancel of stock, confirm of stock.");
        }
    }

    @Nested
    @HoldfastTest
    class Lenient {
        @Test
        void unusedFaultPrintsAWarning(Holdfast holdfast, TestCoordinator coordinator) {
            coordinator.on(stock::release).fails(3);
            ByteArrayOutputStream printed = new ByteArrayOutputStream();
            PrintStream original = System.err;
            System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
            try {
                orderAndEndTest(holdfast);
            } finally {
                System.setErr(original);
            }

            assertThat(printed.toString(StandardCharsets.UTF_8)).contains("affected no call: cancel of stock.");
        }
    }
}
