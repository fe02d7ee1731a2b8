package io.holdfast.seata.translation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContextReviewTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"$ref":"$.actionContext.stay"} | true
            [1]                             | true
            1447888055128473633             | true
            123456789.123456789             | true
            "C:\\\\","next":{1:2}           | true
            1798859045123                   | true
            "Jan 2, 2027, 3:04:05 AM"       | true
            -123456789.45                   | false
            "1447888055128473633"           | false
            "say \\"{[\\""                  | false
            """)
    void onlyStructuresTimesAndLongNumbersMayBeLossy(String value, boolean expected) {
        String context = "{\"actionContext\":{\"action-start-time\":1798850000000,\"value\":" + value + "}}";

        assertThat(ContextReview.mayBeLossy(context.getBytes(UTF_8))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "A"                  | false
            ["java.lang.Long",7] | true
            """)
    void typeOfTheStartTimeIsNoStructure(String value, boolean expected) {
        String context = """
                {"@class":"java.util.Collections$SingletonMap","actionContext":{"@class":"java.util.HashMap",\
                "action-start-time":["java.lang.Long",1798850000000],"value":%s}}""".formatted(value);

        assertThat(ContextReview.mayBeLossy(context.getBytes(UTF_8))).isEqualTo(expected);
    }
}
