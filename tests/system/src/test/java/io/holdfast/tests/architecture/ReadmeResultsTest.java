package io.holdfast.tests.architecture;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The README quotes three benchmark results, which must be updated whenever new ones are recorded. */
class ReadmeResultsTest {

    /** Both tables have the benchmark in the first column and Holdfast's result in the third. */
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([\\w-]+)` \\|[^|\\n]+\\| ([^|\\n]+) \\|");

    @Test
    void headlineResultsMatchTheRecordedOnes() throws IOException {
        Map<String, String> headlines = results("README.md", "Performance");
        assertThat(headlines).hasSize(3);
        assertThat(results("docs/internals/performance.md", "The same order on other products"))
                .containsAllEntriesOf(headlines);
    }

    private static Map<String, String> results(String page, String heading) throws IOException {
        return Pattern.compile("(?m)^## ").splitAsStream(Repository.read(page))
                .filter(section -> section.startsWith(heading + "\n"))
                .flatMap(section -> ROW.matcher(section).results())
                .collect(toMap(row -> row.group(1), row -> row.group(2)));
    }
}
