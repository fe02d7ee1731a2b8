package io.holdfast.ingress.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.stream.ClosedStreamException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.holdfast.protocol.GrpcRefusal;
import org.junit.jupiter.api.Test;

class ErrorAnswersTest {

    @Test
    void aStreamThatItsClientCancelsIsNoInternalError() {
        Exception cancelled = Status.UNKNOWN.withCause(new ClosedStreamException("RST_STREAM")).asRuntimeException();

        assertThat(new ErrorAnswers(1 << 20).answer("/holdfast.v1.Coordinator/Watch", cancelled).status().code())
                .isEqualTo(400);
    }

    @Test
    void grpcCallThatIsRefusedWhileItsMessageArrivesKeepsItsStatus() {
        Metadata trailers = new Metadata();
        trailers.put(Metadata.Key.of(GrpcRefusal.CODE_HEADER, Metadata.ASCII_STRING_MARSHALLER), "overloaded");

        ResponseHeaders answer = new ErrorAnswers(1).answer("/holdfast.v1.Coordinator/Begin",
                Status.RESOURCE_EXHAUSTED.withDescription("no room").asRuntimeException(trailers)).headers();

        assertThat(answer.get("grpc-status")).isEqualTo("8");
        assertThat(answer.get("grpc-message")).isEqualTo("no room");
        assertThat(answer.get(GrpcRefusal.CODE_HEADER)).isEqualTo("overloaded");
    }
}
