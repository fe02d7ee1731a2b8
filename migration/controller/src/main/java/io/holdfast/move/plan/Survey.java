package io.holdfast.move.plan;

import io.holdfast.api.Ids;
import io.holdfast.migration.dtm.DtmSnapshot;
import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.migration.dtm.RecentTransactions;
import io.holdfast.migration.settings.Keys;
import io.holdfast.move.dtm.Flows;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.DtmTransaction;
import io.holdfast.router.internal.dtm.HiddenBranches;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Groups the stored transactions of an engine by flow, and finds those that Holdfast would reject. Read-only; not thread-safe. */
public final class Survey {

    /** Limits the load on an engine that serves production traffic. */
    private static final int CONCURRENT_QUERIES = 4;
    /** Paths may contain IDs, so that every transaction is a flow of its own. */
    private static final int MAX_GROUPS = 200;
    private static final String OTHERS = "(further ones, not listed)";

    /** Transactions with a common flow or rejection, with the first of them as an example. */
    public record Group(long count, String gid, String text) {}

    private record Inspected(DtmDetails details, boolean isGrpc, Optional<String> rejection, FlowFindings findings) {}

    private final DtmClient source;
    private final @Nullable DtmClient target;
    private final Set<String> unmatched;
    private final Map<String, Group> flows = new TreeMap<>();
    private final Map<String, Group> rejections = new TreeMap<>();
    private final Keys keys;
    private final Map<String, FlowFindings> findings = new TreeMap<>();
    private final Services services = new Services();
    private boolean usesGrpc;

    /** @param target null to collect only the flows */
    public Survey(DtmClient source, @Nullable DtmClient target, List<String> configuredFlows, Keys keys) {
        this.keys = keys;
        this.source = source;
        this.target = target;
        this.unmatched = new TreeSet<>(configuredFlows);
    }

    /** Inspects the transactions up to this age, and all unfinished ones. */
    public void run(long ageMillis) throws EngineException, InterruptedException {
        Set<String> unfinished = new HashSet<>(source.unfinished().stream().map(DtmTransaction::gid).toList());
        inspectAll(List.copyOf(unfinished));
        RecentTransactions recent = new RecentTransactions(source, ageMillis);
        while (recent.hasNext()) {
            inspectAll(
                    recent.next().stream().map(DtmTransaction::gid).filter(gid -> !unfinished.contains(gid)).toList());
        }
    }

    private void inspectAll(List<String> gids) throws EngineException, InterruptedException {
        ExecutorService queries = Executors.newFixedThreadPool(CONCURRENT_QUERIES, Thread.ofVirtual().factory());
        try {
            List<Inspected> results = new ArrayList<>();
            for (Future<Optional<Inspected>> result : gids.stream().map(gid -> queries.submit(() -> inspect(gid)))
                    .toList()) {
                result.get().ifPresent(results::add);
            }
            // A dry run names only the first problem of a transaction.
            Map<String, String> addresses = target == null
                    ? Map.of()
                    : new MigrationApi(target).rejectedAddresses(
                            results.stream().filter(one -> one.rejection().isPresent())
                                    .flatMap(one -> one.details().addresses().stream()).toList());
            results.forEach(result -> collect(result, addresses));
        } catch (ExecutionException e) {
            throw new EngineException(String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
        } finally {
            queries.shutdownNow();
        }
    }

    /** A single timeout must not end a scan that may take hours. */
    private Optional<Inspected> inspect(String gid) throws EngineException {
        try {
            return inspectOnce(gid);
        } catch (EngineException e) {
            return inspectOnce(gid);
        }
    }

    private Optional<Inspected> inspectOnce(String gid) throws EngineException {
        DtmSnapshot snapshot = DtmSnapshot.of(source, gid);
        DtmDetails details = snapshot.details();
        if (!details.isKnown() || Flows.isBlockedGid(details)) {
            return Optional.empty();
        }
        return Optional
                .of(new Inspected(details, snapshot.json().transaction().path("protocol").asText().equals("grpc"),
                        rejection(snapshot, details), FlowFindings.of(snapshot, details, keys)));
    }

    private Optional<String> rejection(DtmSnapshot snapshot, DtmDetails details) throws EngineException {
        if (target == null || Flows.of(details).equals(Flows.UNNAMED_WORKFLOW)) {
            return Optional.empty();
        }
        String gidProblem = Ids.gidProblem(details.transaction().gid());
        if (!gidProblem.isEmpty()) {
            return Optional.of("its gid " + gidProblem);
        }
        Optional<String> rejection = new MigrationApi(target).importRejection(snapshot.restarted());
        // Missing branches are a fault of dtm's store, not of the flow.
        return rejection.isPresent() && new HiddenBranches(source).hidingGid(details).isPresent()
                ? new MigrationApi(target).rejectedAddresses(details.addresses()).values().stream().findFirst()
                : rejection;
    }

    private void collect(Inspected result, Map<String, String> rejectedAddresses) {
        DtmDetails details = result.details();
        String gid = details.transaction().gid();
        String flow = details.transaction().transType() + " " + String.join(" ", Flows.steps(details));
        count(flows, flow, gid, flow);
        findings.merge(flows.containsKey(flow) ? flow : OTHERS, result.findings(), FlowFindings::plus);
        usesGrpc |= result.isGrpc();

        details.addresses().forEach(services::add);
        unmatched.removeIf(configured -> Flows.match(details, List.of(configured)));
        Map<String, String> byServer = new TreeMap<>();
        for (String address : details.addresses()) {
            String reason = rejectedAddresses.get(address);
            if (reason != null) {
                byServer.putIfAbsent(address.replaceFirst("^([^/]*//)?(?:[^/]*@)?(/?[^/?]*).*", "$1$2"), reason);
            }
        }
        byServer.forEach((server, reason) -> count(rejections, server, gid, server + ": " + reason));
        result.rejection()
                .filter(reason -> byServer.values().stream().noneMatch(known -> cause(reason).startsWith(cause(known))))
                .ifPresent(reason -> count(rejections, cause(reason), gid, reason));
    }

    /** Strips the values that differ between rejections with the same cause. */
    private static String cause(String reason) {
        return reason.replaceAll("\\S*[\\d/]\\S*", "");
    }

    private static void count(Map<String, Group> groups, String key, String gid, String text) {
        boolean fits = groups.size() < MAX_GROUPS || groups.containsKey(key);
        groups.merge(fits ? key : OTHERS, new Group(1, gid, fits ? text : OTHERS),
                (first, next) -> new Group(first.count() + 1, first.gid(), first.text()));
    }

    /** Returns the transactions by mode and steps. */
    public List<Group> flows() {
        return List.copyOf(flows.values());
    }

    /** Returns the findings by flow. */
    public Map<String, FlowFindings> findings() {
        return Collections.unmodifiableMap(findings);
    }

    /** Returns the transactions that Holdfast would reject, by cause. */
    public List<Group> rejections() {
        return List.copyOf(rejections.values());
    }

    /** Returns the services that the transactions call. */
    public Services services() {
        return services;
    }

    /** Returns whether a client began one of the transactions over gRPC. */
    public boolean usesGrpc() {
        return usesGrpc;
    }

    /** Returns the configured flows that no transaction matched. */
    public List<String> unmatchedFlows() {
        return List.copyOf(unmatched);
    }

}
