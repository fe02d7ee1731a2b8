package io.holdfast.admission.address;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.api.internal.ServiceAddress.Kind;
import io.holdfast.discovery.Discovery;
import io.holdfast.discovery.ServiceEndpoint;
import io.holdfast.engine.operations.ApiProblem;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The instances behind a service address. The allow-list has yet to be applied to them.
 *
 * @param instances fails if the registry is unavailable and no instance is known
 */
public record ServiceLookup(ServiceAddress address, CompletableFuture<List<ServiceEndpoint>> instances) {

    /** Starts a look-up without blocking; returns null for an ordinary URL. */
    static @Nullable ServiceLookup start(String url, Discovery discovery) throws AddressRejected {
        Kind kind = ServiceAddress.kindOf(url);
        if (kind == null || kind == Kind.SPRING_CLOUD && !discovery.hasDriverFor(kind) && !isUsualInSpringCloud(url)) {
            return null;
        }
        ServiceAddress address = ServiceAddress.tryParse(url);
        if (address == null) {
            // The URL is not quoted, because it can contain a password.
            throw new AddressRejected(ErrorCode.INVALID, "a url with the scheme " + ServiceAddress.scheme(url)
                    + " must have the form " + kind.syntax()
                    + ", without credentials and with at most 2048 characters");
        }
        // A malformed path is rejected even if the service has no instance yet.
        ParticipantUrl unused = url(address, "instance:1", false);
        try {
            return new ServiceLookup(address, discovery.instances(address));
        } catch (IllegalArgumentException e) {
            throw new AddressRejected(ErrorCode.INVALID,
                    "url " + ApiProblem.shown(url.split("\\?", 2)[0]) + ": " + e.getMessage());
        }
    }

    /** For these schemes, an error that names the missing driver is more helpful than a list of supported schemes. */
    private static boolean isUsualInSpringCloud(String url) {
        return Set.of("discovery", "nacos", "lb").contains(ServiceAddress.scheme(url));
    }

    public ParticipantUrl url(ServiceEndpoint instance) throws AddressRejected {
        return url(address, instance.authority(), instance.tls());
    }

    private static ParticipantUrl url(ServiceAddress address, String authority, boolean tls) throws AddressRejected {
        return ParticipantUrl.parse((address.kind() == Kind.SPRING_CLOUD ? "http" : "grpc") + (tls ? "s://" : "://")
                + authority + address.resource());
    }
}
