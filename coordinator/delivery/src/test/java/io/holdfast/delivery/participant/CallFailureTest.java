package io.holdfast.delivery.participant;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.ResponseTimeoutException;
import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.common.ClosedSessionException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class CallFailureTest {

    @Test
    void errorsNameTheCauseInsteadOfAJavaClass() {
        assertThat(Stream.of(ResponseTimeoutException.get(), ClosedSessionException.get(),
                UnprocessedRequestException.of(new UnknownHostException("stock")),
                new IOException("recvAddress(..) failed with error(-104): Connection reset by peer"),
                UnprocessedRequestException.of(new SSLHandshakeException(
                        "PKIX path building failed: sun.security.BuilderException: no path"))))
                .map(failure -> CallFailure.of(failure).detail())
                .containsExactly("response timed out", "connection lost", "unknown host: stock",
                        "connection lost: Connection reset by peer", "TLS failed: PKIX path building failed: no path");
    }
}
