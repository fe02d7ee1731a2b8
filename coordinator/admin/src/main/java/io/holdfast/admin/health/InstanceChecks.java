package io.holdfast.admin.health;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.delivery.branch.InstanceView;
import io.holdfast.delivery.branch.InstanceView.CalledBranch;
import io.holdfast.delivery.branch.InstanceView.ImplementedBranch;
import java.lang.module.ModuleDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks what the connected Java services report. */
final class InstanceChecks {

    /** Longer than a service needs to reconnect. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(10);

    private static final ShellCommand SET_DEPENDENCY = ShellCommand.of("mvn",
            "org.codehaus.mojo:versions-maven-plugin:2.18.0:use-dep-version", "-DprocessProperties", "-DforceVersion",
            "-f")
            .variable("SERVICE_POM");

    private final List<InstanceView> instances;
    private final Map<String, List<Provider>> providers = new TreeMap<>();

    private record Provider(InstanceView instance, ImplementedBranch branch) {

        /** A tenant's own branch is distinct from others of that name. */
        String subject() {
            return instance.tenant() == null ? branch.name() : instance.tenant() + "/" + branch.name();
        }
    }

    InstanceChecks(List<InstanceView> connected) {
        instances = connected.stream().filter(InstanceView::live).toList();
        for (InstanceView instance : instances) {
            instance.branches().forEach(branch -> providers.computeIfAbsent(branch.name(), _ -> new ArrayList<>())
                    .add(new Provider(instance, branch)));
        }
    }

    void contracts(CheckResult.Builder result) {
        noteUnreported(result);
        Map<String, Map<String, Set<String>>> declarations = new TreeMap<>();
        for (Provider provider : userBranches()) {
            String hash = provider.branch().contractHash();
            if (hash != null) {
                add(declarations, provider.subject(), hash, provider.instance().service());
            }
        }
        for (InstanceView caller : instances) {
            for (CalledBranch called : calledBy(caller)) {
                reachedBy(caller, called.name()).map(Provider::subject).distinct()
                        .forEach(subject -> add(declarations, subject, called.contractHash(), caller.service()));
            }
        }
        findDifferences(declarations, "The services declare different contracts: ",
                "Build them with the same version of the branch interface, or finish the deployment. CONTRACT is its Maven GROUP:ARTIFACT.",
                SET_DEPENDENCY.variable("-Dincludes=", "CONTRACT").variable("-DdepVersion=", "CONTRACT_VERSION"),
                result);
    }

    void fences(CheckResult.Builder result) {
        noteAbsent(result);
        Map<String, Map<String, Set<String>>> fences = new TreeMap<>();
        for (Provider provider : userBranches()) {
            // One instance has several fences if it routes between databases.
            String ids = provider.instance().branches().stream()
                    .filter(one -> one.name().equals(provider.branch().name()))
                    .map(ImplementedBranch::fenceId).filter(Objects::nonNull).sorted().collect(Collectors.joining("+"));
            if (!ids.isEmpty()) {
                add(fences, provider.subject(), ids, provider.instance().service());
            }
        }
        findDifferences(fences, "The instances use different fences: ",
                "Connect them to the same database, or rename one branch. Let the pending calls of both finish first;"
                        + " this command shows them.",
                ShellCommand.holdfast("participants"), result);
    }

    private static void add(Map<String, Map<String, Set<String>>> variants, String subject, String variant,
            String service) {
        variants.computeIfAbsent(subject, _ -> new TreeMap<>()).computeIfAbsent(variant, _ -> new TreeSet<>())
                .add(service);
    }

    private static void findDifferences(Map<String, Map<String, Set<String>>> variants, String message, String advice,
            ShellCommand command, CheckResult.Builder result) {
        variants.forEach((subject, services) -> {
            if (services.size() > 1) {
                result.find(subject, message + Names.list(services.entrySet().stream()
                        .map(one -> Names.list(one.getValue()) + " (" + one.getKey() + ")").toList()) + ".", advice,
                        command);
            }
        });
    }

    void cycles(CheckResult.Builder result) {
        noteUnreported(result);
        CallGraph graph = new CallGraph();
        for (Provider provider : userBranches()) {
            String caller = provider.instance().service();
            Objects.requireNonNullElse(provider.branch().calls(), List.<String>of()).stream()
                    .flatMap(name -> reachedBy(provider.instance(), name)).map(callee -> callee.instance().service())
                    .filter(callee -> !callee.equals(caller)).forEach(callee -> graph.add(caller, callee));
        }
        graph.cycles().forEach(cycle -> result.find(cycle.getFirst(),
                "The branches of these services call each other and can exhaust each other's slots: "
                        + String.join(" -> ", cycle) + ".",
                "Move one call to the service that begins the transaction, or replace it with a message."));
    }

    void versions(String serverVersion, CheckResult.Builder result) {
        noteAbsent(result);
        for (InstanceView instance : instances) {
            String version = instance.clientVersion();
            try {
                if (ModuleDescriptor.Version.parse(version)
                        .compareTo(ModuleDescriptor.Version.parse(serverVersion)) < 0) {
                    result.find(instance.service(), "The client (" + version + ") is older than the server.",
                            "Set the service's io.holdfast dependencies to " + serverVersion + ", and deploy it.",
                            SET_DEPENDENCY.then("-Dincludes=io.holdfast", "-DdepVersion=" + serverVersion));
                }
            } catch (IllegalArgumentException e) {
                result.incomplete("The client version of " + instance.service() + " cannot be compared.");
            }
        }
    }

    /** @param recentlyCalled the branch names in recent transactions */
    void deprecations(Set<String> recentlyCalled, CheckResult.Builder result) {
        noteUnreported(result);
        Set<String> deprecated = new TreeSet<>();
        userBranches().stream().map(Provider::branch).filter(branch -> Boolean.TRUE.equals(branch.deprecated()))
                .forEach(branch -> deprecated.add(branch.name()));
        instances.stream().flatMap(instance -> calledBy(instance).stream()).filter(CalledBranch::deprecated)
                .forEach(called -> deprecated.add(called.name()));
        for (String name : deprecated) {
            List<String> callers = instances.stream()
                    .filter(instance -> calledBy(instance).stream().anyMatch(called -> called.name().equals(name)))
                    .map(InstanceView::service).toList();
            if (callers.isEmpty() && !recentlyCalled.contains(name)) {
                result.find(name, "No connected service or recent transaction calls this deprecated branch.",
                        "Remove it, unless an infrequent job or an older unfinished transaction needs it.");
            } else {
                result.find(name, "This deprecated branch is still called by "
                        + (callers.isEmpty() ? "recent transactions" : Names.list(callers)) + ".",
                        "Move the callers to its replacement.");
            }
        }
    }

    void unfenced(CheckResult.Builder result) {
        userBranches().stream().filter(provider -> BranchAddress.NO_FENCE.equals(provider.branch().fenceId()))
                .forEach(provider -> result.find(provider.subject(),
                        provider.instance().service() + " runs this branch without a fence.",
                        "Add a fence, unless the code itself handles duplicate and late calls; see docs/concepts/fence.md."));
    }

    void eviction(CheckResult.Builder result) {
        noteUnreported(result);
        for (Provider provider : userBranches()) {
            String policy = provider.branch().evictionPolicy();
            if (policy == null && "redis".equals(provider.branch().fenceKind())) {
                result.incomplete(
                        "The Redis of branch " + provider.subject() + " does not report its eviction policy.");
            } else if (policy != null && !policy.equals("noeviction")) {
                result.find(provider.subject(),
                        "Redis may evict fence records (" + policy + "), so a call could take effect twice.",
                        "Disable eviction now, and also in the configuration of every Redis node.",
                        ShellCommand.of("redis-cli", "-e", "-u").variable("REDIS_URL").then("CONFIG", "SET",
                                "maxmemory-policy", "noeviction"));
            }
        }
    }

    /** @param participants the response of {@code GET /api/v1/participants} */
    void missing(JsonNode participants, Instant now, CheckResult.Builder result) {
        for (JsonNode participant : TrafficChecks.listed(participants, result)) {
            String target = participant.path("target").asText();
            BranchAddress address = BranchAddress.tryParse(target);
            if (address == null || !participant.has("oldestPendingAt")
                    || Instant.parse(participant.path("oldestPendingAt").asText()).plus(RECONNECT_TIME).isAfter(now)) {
                continue;
            }
            // A connected instance may be one that these calls must not reach, such as that of another tenant.
            boolean isRefused = participant.path("lastResult").asText().equals("not_connected");
            if (isRefused || providers.getOrDefault(address.name(), List.of()).stream()
                    .noneMatch(
                            provider -> !address.isFenced() || address.fence().equals(provider.branch().fenceId()))) {
                result.find(target,
                        "No connected instance can take its calls. Pending: "
                                + participant.path("pendingCalls").asLong() + ".",
                        "Start the service" + (address.isFenced() ? " with the database of this fence" : "")
                                + ", then retry.",
                        ShellCommand.holdfast("tx", "retry", "--target=" + target));
            }
        }
    }

    /** The names of the services, by the name of their token. */
    Map<String, Set<String>> servicesByToken() {
        Map<String, Set<String>> services = new TreeMap<>();
        for (InstanceView instance : instances) {
            if (instance.token() != null) {
                services.computeIfAbsent(instance.token(), _ -> new TreeSet<>()).add(instance.service());
            }
        }
        return services;
    }

    /** A tenant's own providers take precedence over shared ones. A shared caller may act for any tenant. */
    private Stream<Provider> reachedBy(InstanceView caller, String branch) {
        List<Provider> all = providers.getOrDefault(branch, List.of());
        String tenant = caller.tenant();
        boolean hasOwn = all.stream().anyMatch(provider -> Objects.equals(provider.instance().tenant(), tenant));
        return all.stream().filter(
                provider -> tenant == null || Objects.equals(provider.instance().tenant(), hasOwn ? tenant : null));
    }

    private List<Provider> userBranches() {
        return providers.values().stream().flatMap(List::stream)
                .filter(provider -> !provider.branch().name().equals(BranchAddress.COMMIT_CHECK)).toList();
    }

    private static List<CalledBranch> calledBy(InstanceView instance) {
        return Objects.requireNonNullElse(instance.calledBranches(), List.of());
    }

    /** After a failover, for example, the services have yet to reconnect. */
    private void noteAbsent(CheckResult.Builder result) {
        if (instances.isEmpty()) {
            result.skip("No Java service that provides a branch is connected.");
        }
    }

    private void noteUnreported(CheckResult.Builder result) {
        noteAbsent(result);
        List<String> silent = instances.stream().filter(instance -> !instance.reported()).map(InstanceView::service)
                .toList();
        if (!silent.isEmpty()) {
            result.skip(
                    "No details from " + Names.list(silent) + ": the client is too old or has only just connected.");
        }
    }
}
