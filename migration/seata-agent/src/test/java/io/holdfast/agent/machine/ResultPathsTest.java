package io.holdfast.agent.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResultPathsTest {

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            [paid] == 'OK'                                 ; Credit ; Failed ; OK       ; true
            [paid] == 'OK'                                 ; Credit ; Failed ; NO_FUNDS ; false
            [paid] != 'NO_FUNDS'                           ; Credit ; Failed ; NO_FUNDS ; false
            [paid] == 'NO_FUNDS'                           ; Failed ; Credit ; NO_FUNDS ; false
            [paid] == 'NO_FUNDS'                           ; Failed ; Credit ; FROZEN   ; true
            [paid] == 'NO_FUNDS'                           ; Failed ; Credit ; UNKNOWN  ; false
            [paid] == 'NO_FUNDS' && [strict] == true       ; Failed ; Credit ; NO_FUNDS ; true
            [strict] == true or ['paid'] == 'NO_FUNDS'     ; Failed ; Credit ; NO_FUNDS ; false
            [paid] == 'OK' || [trusted] != null            ; Credit ; Failed ; NO_FUNDS ; true
            [trusted] == 'a || b' and [paid] == 'OK'       ; Credit ; Failed ; NO_FUNDS ; false
            """)
    void followsTheChoicesOfAResult(String condition, String next, String otherwise, String result, boolean succeeds)
            throws IOException {
        MachineDefinition machine = MachineDefinition.read("""
                {"StartState": "Debit", "States": {
                  "Debit": {"Type": "ServiceTask", "Output": {"paid": "$.#root"}, "Next": "Paid",
                    "Status": {"#root == 'UNKNOWN'": "UN", "#root instanceof T(String)": "SU"}},
                  "Paid": {"Type": "Choice", "Choices": [{"Expression": "%s", "Next": "%s"}], "Default": "%s"},
                  "Credit": {"Type": "ServiceTask"},
                  "Failed": {"Type": "Fail"}}}""".formatted(condition, next, otherwise));

        assertThat(ResultPaths.of(machine, "Debit", result).canSucceed()).isEqualTo(succeeds);
    }
}
