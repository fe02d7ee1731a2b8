package io.holdfast.cli.check;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.holdfast.check.Amounts;
import io.holdfast.check.NotCheckableException;
import io.holdfast.cli.client.Json;
import io.holdfast.core.Attributes.Header;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URL;
import java.util.List;

/** Reads amounts as JSON from an address. Follows no redirects. */
record WatchedAmounts(URL address, List<Header> headers) {

    private static final int LIMIT_MILLIS = 10_000;
    private static final int MAX_BYTES = 1 << 20;

    Amounts read() throws NotCheckableException {
        try {
            HttpURLConnection connection = (HttpURLConnection) address.openConnection();
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(LIMIT_MILLIS);
            connection.setReadTimeout(LIMIT_MILLIS);
            headers.forEach(header -> connection.setRequestProperty(header.name(), header.value()));
            connection.setRequestProperty("Accept", "application/json");
            // Simple servers send head and body apart. On a connection that is kept, each answer would wait 40 ms for an acknowledgement.
            connection.setRequestProperty("Connection", "close");
            int status = connection.getResponseCode();
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException("status " + status);
            }
            try (InputStream body = connection.getInputStream()) {
                byte[] text = body.readNBytes(MAX_BYTES + 1);
                if (text.length > MAX_BYTES) {
                    throw new IOException("more than " + MAX_BYTES + " bytes");
                }
                return Amounts.of(Json.MAPPER.readValue(text, Object.class));
            }
        } catch (JsonProcessingException e) {
            throw problem("the response is not valid JSON", e);
        } catch (IOException | IllegalArgumentException e) {
            throw problem(String.valueOf(e.getMessage()), e);
        }
    }

    private NotCheckableException problem(String what, Exception cause) {
        return new NotCheckableException("the amounts cannot be read from " + address + ": " + what, cause);
    }
}
