package example.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guide shows the code that {@link KafkaRecipesIT} runs. */
@Tag("extended")
class KafkaGuideTest {
    private static final Pattern CODE = Pattern.compile("(?s)```(?:java|sql)\n(.*?)```");

    @Test
    void everyCodeBlockIsTested() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.list(Path.of("src/test/java/example/kafka"))) {
            for (Path file : files.toList()) {
                sources.append(Files.readString(file));
            }
        }
        assertThat(CODE.matcher(Files.readString(Path.of("../../docs/guides/kafka.md"))).results()).isNotEmpty()
                .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block.group(1)));
    }
}
