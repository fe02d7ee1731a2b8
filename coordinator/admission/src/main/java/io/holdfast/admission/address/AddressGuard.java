package io.holdfast.admission.address;

import com.linecorp.armeria.common.util.Exceptions;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.core.BranchSpec;
import io.holdfast.discovery.Discovery;
import io.holdfast.discovery.ServiceEndpoint;
import io.holdfast.engine.operations.AddressCheck;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.ParsedUrl;
import io.holdfast.protocol.CleanText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies the allow-list, once when a branch is registered and again before every call, because a name may resolve to another address by
 * then. The call uses the checked address, so that a second look-up cannot replace it (DNS rebinding).
 * <p>
 * Thread-safe. Only the resolution of names takes time; everything else completes at once.
 */
public final class AddressGuard implements AutoCloseable {

    /** The longest time that a caller waits for a silent name server. */
    private static final int PATIENCE_MILLIS = 2_000;

    private final AllowList allowList;
    private final NameLookups lookups;
    private final Discovery discovery;

    /** Creates a guard without a service registry. */
    public AddressGuard(AllowList allowList, NameResolver resolver) {
        this(allowList, resolver, new Discovery(null));
    }

    /** @param discovery resolves service addresses; closed by the caller */
    public AddressGuard(AllowList allowList, NameResolver resolver, Discovery discovery) {
        this.discovery = discovery;
        this.allowList = allowList;
        this.lookups = new NameLookups(resolver);
    }

    /**
     * Checks at registration whether branches can be called: their addresses must be well-formed and allowed, and the protocol must support
     * their ids and payloads.
     *
     * @return completes with the first error; null for none
     */
    public CompletableFuture<@Nullable AddressRejected> check(String gid, Collection<BranchSpec> branches) {
        Set<String> names = new HashSet<>();
        CompletableFuture<@Nullable AddressRejected> all = CompletableFuture.completedFuture(null);
        try {
            for (BranchSpec branch : branches) {
                for (String text : List.of(branch.forwardUrl(), branch.backwardUrl())) {
                    // An empty URL means that there is nothing to call.
                    ServiceLookup service = text.isEmpty() ? null : lookUp(text);
                    if (service != null) {
                        if (ServiceAddress.isGrpc(text)) {
                            ProtocolLimits.requireGrpcIds(gid, branch.branchId());
                        }
                        all = all.thenCombine(checkInstances(service),
                                (earlier, later) -> earlier != null ? earlier : later);
                    } else if (BranchAddress.hasScheme(text)) {
                        requireWellFormed(text);
                    } else if (!text.isEmpty()) {
                        ParticipantUrl url = ParticipantUrl.parse(text);
                        if (url.grpc()) {
                            ProtocolLimits.requireGrpcIds(gid, branch.branchId());
                        }
                        if (url.protocol() == ParsedUrl.Protocol.JSON_RPC) {
                            ProtocolLimits.requireJsonRpcPayload(branch);
                        }
                        if (!isDecidedAtOnce(url) && names.add(url.host())) {
                            CompletableFuture<@Nullable AddressRejected> one = resolve(url)
                                    .handle((addresses, failure) -> failure == null ? null : rejection(failure));
                            // There is no objection yet, and every call checks again.
                            one = one.completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
                            all = all.thenCombine(one, (earlier, later) -> earlier != null ? earlier : later);
                        }
                    }
                }
            }
        } catch (AddressRejected e) {
            return CompletableFuture.completedFuture(e);
        }
        return all;
    }

    /** Returns why a service address has no instance now. Empty if it has one, and for ordinary or rejected addresses. */
    public CompletableFuture<Optional<String>> whyUnresolved(String url) {
        ServiceLookup service;
        try {
            service = lookUp(url);
        } catch (AddressRejected e) {
            service = null;
        }
        if (service == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return service.instances()
                .thenApply(found -> found.isEmpty()
                        ? Optional.of("the registry lists no instance")
                        : Optional.<String>empty())
                .exceptionally(failure -> Optional
                        .of("the registry is unavailable: " + Exceptions.peel(failure).getMessage()))
                .completeOnTimeout(Optional.of("the registry does not respond"), PATIENCE_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /** Starts to resolve a service address; returns null for an ordinary URL. */
    @Nullable
    public ServiceLookup lookUp(String url) throws AddressRejected {
        return ServiceLookup.start(url, discovery);
    }

    /** Rejects a service if it has instances and none is allowed. A service or registry that is down is no reason: every call checks again. */
    private CompletableFuture<@Nullable AddressRejected> checkInstances(ServiceLookup service) {
        CompletableFuture<@Nullable AddressRejected> verdict = service.instances().exceptionally(failure -> List.of())
                .thenCompose(instances -> anyAllowed(service, instances))
                .handle((addresses, failure) -> failure == null ? null : rejection(failure));
        return verdict.completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<List<InetAddress>> anyAllowed(ServiceLookup service, List<ServiceEndpoint> instances) {
        if (instances.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        CompletableFuture<List<InetAddress>> allowed = checkInstance(service, instances.getFirst());
        for (ServiceEndpoint next : instances.subList(1, instances.size())) {
            allowed = allowed.exceptionallyCompose(rejected -> checkInstance(service, next));
        }
        return allowed;
    }

    private CompletableFuture<List<InetAddress>> checkInstance(ServiceLookup service, ServiceEndpoint instance) {
        try {
            ParticipantUrl url = service.url(instance);
            return isDecidedAtOnce(url) ? CompletableFuture.completedFuture(List.of()) : resolve(url);
        } catch (AddressRejected e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void requireWellFormed(String branchAddress) throws AddressRejected {
        try {
            AddressCheck.requireWellFormed(branchAddress);
        } catch (ApiProblem e) {
            throw new AddressRejected(e.code(), e.said());
        }
    }

    /** Whether the list allows {@code url} without resolving its name. */
    private boolean isDecidedAtOnce(ParticipantUrl url) throws AddressRejected {
        if (allowList.allowsHost(url.host())) {
            return true;
        }
        InetAddress literal = url.literal();
        if (literal == null) {
            return false;
        }
        if (!allowList.allowsAddress(literal)) {
            throw AddressRejected.notAllowed(url.host(), "the address is not on the allow-list");
        }
        return true;
    }

    /**
     * Finds the addresses that may be called.
     *
     * @return completes with at least one, in the order of the resolver, or exceptionally with {@link AddressRejected} or
     *         {@link UnknownHostException}
     */
    public CompletableFuture<List<InetAddress>> resolve(ParticipantUrl url) {
        try {
            boolean decided = isDecidedAtOnce(url);
            InetAddress literal = url.literal();
            if (literal != null) {
                return CompletableFuture.completedFuture(List.of(literal));
            }
            CompletableFuture<List<InetAddress>> found = lookups.addresses(url.host());
            return decided ? found : found.thenApply(addresses -> allowed(url.host(), addresses));
        } catch (AddressRejected e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private List<InetAddress> allowed(String host, List<InetAddress> addresses) {
        List<InetAddress> allowed = addresses.stream().filter(allowList::allowsAddress).toList();
        if (allowed.isEmpty()) {
            throw new CompletionException(AddressRejected.notAllowed(host,
                    "its address " + addresses.getFirst().getHostAddress() + " is not on the allow-list"));
        }
        return allowed;
    }

    private static AddressRejected rejection(Throwable thrown) {
        Throwable failure = Exceptions.peel(thrown);
        return failure instanceof AddressRejected rejected
                ? rejected
                : new AddressRejected(ErrorCode.ADDRESS_NOT_ALLOWED,
                        "the participant's host name cannot be resolved: "
                                + CleanText.of(failure.getMessage() + "", 200));
    }

    @Override
    public void close() {
        lookups.close();
    }
}
