package io.holdfast.delivery.participant;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpHeaders;

/**
 * What counts of a participant's answer.
 *
 * @param coding        the value of {@code Content-Encoding}; empty for none
 * @param isAlreadyDone whether it says that an earlier call has succeeded
 */
record HttpAnswer(int status, byte[] body, String coding, boolean isAlreadyDone) {

    static final byte[] NO_BODY = {};

    static HttpAnswer of(AggregatedHttpResponse answer) {
        return of(answer.status().code(), answer.content().array(), answer.headers());
    }

    static HttpAnswer of(int status, byte[] body, HttpHeaders headers) {
        return new HttpAnswer(status, body, headers.get(HttpHeaderNames.CONTENT_ENCODING, ""),
                isTrue(headers.get(HttpParticipants.ALREADY_DONE_HEADER, "")));
    }

    static boolean isTrue(String value) {
        return "true".equalsIgnoreCase(value);
    }
}
