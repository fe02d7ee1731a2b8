package io.holdfast.move.json;

import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Http;
import java.io.IOException;

/** Reads the responses of Holdfast's REST API. */
public final class Responses {

    private Responses() {
    }

    /** @throws EngineException if the response is an error or has another shape */
    public static <T extends Record> T read(Http engine, Http.Answer response, Class<T> type) throws EngineException {
        if (!response.isSuccess()) {
            throw new EngineException(
                    engine.url() + " responded with status " + response.status() + ": " + response.text());
        }
        try {
            return JsonCodec.read(response.text(), type);
        } catch (IOException e) {
            throw new EngineException("invalid response from " + engine.url() + ": " + e.getMessage(), e);
        }
    }
}
