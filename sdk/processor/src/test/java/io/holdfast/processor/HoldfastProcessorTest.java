package io.holdfast.processor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.processor.Javac.Finding;
import io.holdfast.processor.internal.Message;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles wrong and correct programs at the level that the SDK supports and at that of the running JDK. */
class HoldfastProcessorTest {

    private static final String OLDEST = "17";
    private static final String NEWEST = String.valueOf(Runtime.version().feature());

    static Stream<Arguments> wrong() {
        return atBothLevels(Program.wrong());
    }

    static Stream<Arguments> correct() {
        return atBothLevels(Program.correct());
    }

    private static Stream<Arguments> atBothLevels(List<Program> programs) {
        return Stream.of(OLDEST, NEWEST).distinct()
                .flatMap(release -> programs.stream().map(program -> Arguments.of(release, program)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("wrong")
    void wrongProgramGetsItsMessageAndNoOther(String release, Program program) {
        String[] kindAndText = program.message().split(": ", 2);
        String expected = kindAndText[0] + ": [holdfast " + program.code() + "] " + kindAndText[1];
        assertThat(Javac.check(program, new HoldfastProcessor(), "--release", release))
                .containsExactly(new Finding(program.line(), expected));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("correct")
    void correctProgramStaysSilent(String release, Program program) {
        assertThat(Javac.check(program, new HoldfastProcessor(), "--release", release)).isEmpty();
    }

    @Test
    void everyMessageHasAProgram() {
        Set<String> seen = Program.wrong().stream().map(Program::code).collect(Collectors.toCollection(TreeSet::new));
        assertThat(seen).isEqualTo(Message.codes());
    }
}
