package io.holdfast.tests.architecture;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps retired phrases out of the documentation, so that readers can search for the standard terms. */
class TerminologyTest {

    /** Only phrases that have no legitimate use, each with its replacement. */
    private static final Map<String, String> RETIRED = Map.ofEntries(
            entry("groups? of (nodes|three|five)", "cluster"),
            entry("the way back", "rollback"),
            entry("says? no(?! \\w)", "rejects"),
            entry("mend(s|ed)?", "fix"),
            entry("a person is called", "needs manual review"),
            entry("owed calls?|calls? (is |are )?owed", "pending call"),
            entry("growing pauses", "exponential backoff"),
            entry("puts? a hold", "reserve"),
            entry("operator's orders?", "command"),
            entry("alarms? rings?", "alert fires"),
            entry("native interface", "native API"),
            entry("bears? a second run", "is idempotent"));

    @Test
    void documentationUsesStandardTerms() throws Exception {
        List<String> found = new ArrayList<>();
        for (String page : Repository.filesEndingWith(".md")) {
            retiredPhrases(Repository.read(page)).forEach(phrase -> found.add(page + ": " + phrase));
        }
        assertThat(found).isEmpty();
    }

    @Test
    void phrasesAreDetectedAcrossLinesButNotInCode() {
        assertThat(retiredPhrases("We recommend the Native\ninterface, which prints `owed call`."))
                .containsExactly("Native interface -> native API");
    }

    private static List<String> retiredPhrases(String page) {
        String prose = new Markdown(page).prose();
        List<String> found = new ArrayList<>();
        RETIRED.forEach((phrase, standard) -> Pattern.compile("(?i)\\b(?:" + phrase + ")\\b").matcher(prose).results()
                .forEach(match -> found.add(match.group() + " -> " + standard)));
        return found;
    }
}
