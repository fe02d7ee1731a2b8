package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.UnavailableException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Saga;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class RejectedTokenIT {

    @Test
    void firstSagaOfARejectedClientHasADefiniteOutcome(@TempDir Path directory) throws Exception {
        try (TenantServer server = new TenantServer(directory)) {
            for (String token : List.of("unknown", "viewer")) {
                try (Holdfast client = server.connect(token)) {
                    Saga saga = client.saga().then(client.branch(BranchTimeoutsIT.Flight.class)::book, "12A");
                    assertThatThrownBy(saga::start).as(token).isInstanceOfSatisfying(UnavailableException.class,
                            e -> assertThat(e.code()).isIn(ErrorCode.UNAUTHENTICATED, ErrorCode.FORBIDDEN));
                }
            }
        }
    }
}
