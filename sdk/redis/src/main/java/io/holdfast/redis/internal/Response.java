package io.holdfast.redis.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * What a script has returned, and which server has run it; see {@code server.lua}.
 *
 * @param replicas how many were online
 */
record Response(String replicationId, int replicas, List<Object> result) {

    /** Stands for the accepted replication IDs if the script may run on any primary. */
    static final String ANY_SERVER = "*";

    /** @throws RestoreRequiredException if the script has not run, because the server was not accepted */
    static Response of(List<Object> raw) {
        String id = (String) raw.get(0);
        if (raw.size() == 1) {
            throw new RestoreRequiredException(id);
        }
        return new Response(id, ((Long) raw.get(1)).intValue(), new ArrayList<>((List<?>) raw.get(2)));
    }
}
