package io.holdfast.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.stream.ClosedStreamException;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

class ErrorAnswersTest {

    @Test
    void aStreamThatItsClientCancelsIsNoInternalError() {
        Exception cancelled = Status.UNKNOWN.withCause(new ClosedStreamException("RST_STREAM")).asRuntimeException();

        assertThat(new ErrorAnswers(1 << 20).answer("/holdfast.v1.Coordinator/Watch", cancelled).status().code())
                .isEqualTo(400);
    }
}
