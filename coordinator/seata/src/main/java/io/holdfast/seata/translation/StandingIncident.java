package io.holdfast.seata.translation;

import io.holdfast.core.ResourceClient;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An incident about how an application uses a resource. While it is open, it stands for all the transactions that it affects. */
record StandingIncident(Incident incident, ResourceClient client, String resourceId) {

    private static final Logger LOG = LoggerFactory.getLogger(Incident.class);
    private static final Pattern SEPARATORS = Pattern.compile("[^A-Za-z0-9_]++");
    private static final int MAX_SUBJECT_CHARS = 64;

    CompletableFuture<String> record(Incident.Recorder incidents) {
        return incidents.record(incident, subject(), discriminator(), client,
                BranchRequests.payload(name().getBytes(StandardCharsets.UTF_8)));
    }

    /** Also logs the transaction. That line is its only record, so it has no rate limit. */
    CompletableFuture<String> recordFor(String xid, Incident.Recorder incidents) {
        return record(incidents).whenComplete((stored, failure) -> LOG.atWarn().addKeyValue("gid", xid)
                .addKeyValue("incident", failure == null ? stored : gid())
                .log("a standing incident affects a Seata transaction"));
    }

    /** Of its first occurrence. */
    String gid() {
        return Incident.gid(subject(), discriminator());
    }

    private String name() {
        return client.application() + " " + resourceId;
    }

    private String subject() {
        String readable = SEPARATORS.matcher("usage " + name()).replaceAll("-");
        return readable.substring(0, Math.min(readable.length(), MAX_SUBJECT_CHARS));
    }

    private String discriminator() {
        byte[] identity = (incident + " " + name()).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().toHexDigits(UUID.nameUUIDFromBytes(identity).getLeastSignificantBits());
    }
}
