package io.holdfast.bench.child;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.bench.process.ParentLink;
import io.holdfast.bench.wire.KeepAlive;
import io.holdfast.bench.wire.SmallServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * The baseline of a coordinator: reads the request for a Saga, calls its actions one after the other, and answers. It has no state and no disk.
 * It reports its port to the parent process.
 */
final class BareRelay {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int ANSWER_MILLIS = 30_000;

    private BareRelay() {
    }

    static void serve(ParentLink parent) throws Exception {
        try (SmallServer server = new SmallServer(Relay::new)) {
            parent.answer(server.address().getPort());
            // The child ends with its parent.
            parent.awaitEnd();
        }
    }

    /** One connection to the participants for each caller. */
    private static final class Relay implements SmallServer.Handler {

        private @Nullable KeepAlive participant;

        @Override
        public String answer(String target, String body) throws IOException {
            JsonNode saga = JSON.readTree(body);
            String query = "?gid=" + saga.path("gid").asText() + "&trans_type=saga&branch_id=01&op=action";
            for (int i = 0; i < saga.path("steps").size(); i++) {
                URI action = URI.create(saga.path("steps").path(i).path("action").asText());
                if (participant == null) {
                    participant = new KeepAlive(new InetSocketAddress(action.getHost(), action.getPort()),
                            ANSWER_MILLIS);
                }
                participant.post(action.getPath() + query, saga.path("payloads").path(i).asText());
            }
            return "{\"dtm_result\":\"SUCCESS\"}";
        }
    }
}
