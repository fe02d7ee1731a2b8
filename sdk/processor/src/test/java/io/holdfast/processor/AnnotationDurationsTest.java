package io.holdfast.processor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

class AnnotationDurationsTest {

    private static List<Javac.Finding> compile(String duration) {
        return Javac.check(Program.of("@Branch(value = \"mail\", timeout = \"" + duration + "\")"
                + " interface Letters { @Action void send(); @Compensate void recall(); }"
                + " class Orders { @GlobalTransaction(deadline = \"" + duration + "\") public void order() {} }"),
                new HoldfastProcessor());
    }

    @ParameterizedTest
    @CsvFileSource(files = "../../api/java/src/test/durations/valid.csv")
    void validDurationIsAccepted(String text) {
        assertThat(compile(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvFileSource(files = "../../api/java/src/test/durations/invalid.csv")
    void invalidDurationIsRejected(String text, String problem) {
        assertThat(compile(text)).extracting(Javac.Finding::text).satisfiesExactly(
                timeout -> assertThat(timeout).contains("C18", problem),
                deadline -> assertThat(deadline).contains("T09", problem));
    }
}
