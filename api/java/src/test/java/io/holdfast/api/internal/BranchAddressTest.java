package io.holdfast.api.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class BranchAddressTest {

    @Test
    void everyCombinationOfPartsIsParsedAndPrinted() {
        assertThat(BranchAddress.parse("branch:a.b@f~o/r")).isEqualTo(new BranchAddress("a.b", "f", "o", "r"));
        for (String parts : List.of("", "@f", "~o", "/r", "@f~o", "@f/r", "~o/r", "@" + "f".repeat(64))) {
            assertThat(BranchAddress.parse("branch:a" + parts)).hasToString("branch:a" + parts);
        }
    }

    @Test
    void malformedAddressesAreRejected() {
        for (String text : List.of("", "1a", "-a", "A", "@f", "a@", "a~", "a/", "a@~o", "a@f~/r", "a/r@f", "a~o@f",
                "a/r~o", "a@f@g", "a/r/s", "a@f.g", "a".repeat(65), "a/" + "r".repeat(65))) {
            assertThatIllegalArgumentException().as(text).isThrownBy(() -> BranchAddress.parse("branch:" + text));
        }
        assertThat(BranchAddress.tryParse("http://a/b")).isNull();
    }

    @Test
    void onlyMissingPartsAreCompletedAndNeverFromAnotherDatabase() {
        BranchAddress recorded = BranchAddress.parse("branch:a@f~o");

        assertThat(recorded.completedBy(BranchAddress.parse("branch:a~p/r"))).hasToString("branch:a@f~o/r");
        assertThat(recorded.completedBy(BranchAddress.parse("branch:a@g/r"))).isEqualTo(recorded);
        assertThat(recorded.completedBy(BranchAddress.parse("branch:b/r"))).isEqualTo(recorded);
        assertThat(recorded.includes(BranchAddress.parse("branch:a"))).isTrue();
        assertThat(recorded.includes(BranchAddress.parse("branch:a@g"))).isFalse();
        assertThat(recorded.includes(BranchAddress.parse("branch:a/r"))).isFalse();
    }
}
