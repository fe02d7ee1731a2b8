package io.holdfast.admission.audit;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command and its origin. No field may contain a secret or a payload.
 *
 * @param address the client's address
 * @param token the name of the token; null if the caller is not authenticated
 * @param actor the person; null if unknown
 * @param reason the caller's justification; null or empty for none
 */
public record AuditEvent(String address, @Nullable String token, @Nullable String actor, String command,
        List<String> gids, @Nullable String reason) {

    public AuditEvent {
        gids = List.copyOf(gids);
    }
}
