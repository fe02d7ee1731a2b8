package io.holdfast.ingress.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.protocol.GrpcCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The table of docs/reference/errors.md has the statuses that the server answers with. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ErrorsPageTest {

    private String page = "";

    @BeforeAll
    void read() throws IOException {
        page = Files.readString(Path.of(System.getProperty("holdfast.root", "../.."), "docs/reference/errors.md"));
    }

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void eachCodeHasItsStatuses(ErrorCode code) {
        assertThat(page).contains(
                "\n| `" + code.wireName() + "` | " + code.httpStatus() + " | `" + GrpcCodes.of(code) + "` | ");
    }

    @Test
    void codesThatNoCommandLeadsToHaveTheirsToo() {
        assertThat(page).contains("\n| `starting` | 503 | `" + GrpcCodes.of("starting") + "` | ",
                "\n| `internal` | 500 | `" + GrpcCodes.of("internal") + "` | ");
    }
}
