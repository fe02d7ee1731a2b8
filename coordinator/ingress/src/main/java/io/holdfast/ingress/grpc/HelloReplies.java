package io.holdfast.ingress.grpc;

import com.google.protobuf.ByteString;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.api.internal.StreamFeatures;
import io.holdfast.auth.AccessToken;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.rpc.v1.HelloReply;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Builds the reply to {@code Hello} for each caller. Thread-safe. */
public final class HelloReplies {

    private static final List<String> FEATURES = List.of("trace-context", "context-keys",
            MessageLabels.AFTER_COMMIT_FEATURE, StreamFeatures.TRY, StreamFeatures.WAIT_DECIDED);

    private final @Nullable AccessToken token;
    private final BooleanSupplier hasTenants;
    private volatile String node = "";

    public HelloReplies(@Nullable AccessToken token, BooleanSupplier hasTenants) {
        this.hasTenants = hasTenants;
        this.token = token;
    }

    /** Followers forward {@code Hello}, so the node that replies is the leader. */
    public void joinedClusterAs(String self) {
        node = self;
    }

    HelloReply to(Principal caller, boolean isForwarded) {
        String tenant = Objects.requireNonNullElse(caller.tenant(), "");
        HelloReply.Builder reply = HelloReply.newBuilder().addAllFeatures(FEATURES).setTenant(tenant).setLeader(node)
                .setIsLeader(!node.isEmpty() && !isForwarded);
        if (hasTenants.getAsBoolean()) {
            reply.addFeatures("tenants");
        }
        if (token != null && receivesKeys(caller)) {
            token.contextKeys(tenant).encoded().forEach(key -> reply.addContextKeys(ByteString.copyFrom(key)));
        }
        return reply.build();
    }

    /** A key would outlive a JWT, and would work outside a trusted network. */
    private static boolean receivesKeys(Principal caller) {
        return (caller.role() == Role.SERVICE || caller.isOperator()) && caller.actor() == null
                && !caller.name().equals(Principal.TRUSTED_NETWORK.name());
    }
}
