package io.holdfast.move.etcd;

import io.holdfast.config.ConfigException;
import io.holdfast.migration.settings.Settings;
import io.holdfast.move.etcd.EtcdStatus.State;
import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.etcd.EtcdValue;
import io.holdfast.router.internal.etcd.Reading;
import io.holdfast.router.internal.etcd.RulesFollower;
import io.holdfast.router.internal.etcd.RulesFromEtcd;
import io.holdfast.router.internal.etcd.RulesKey;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.rules.Rules;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The etcd that {@code move.yaml} names. Without one, the methods do nothing. The address is only parsed on use, so that a missing password
 * or certificate never prevents a rollback.
 */
public final class EtcdRules {

    /** Each attempt after the first follows a concurrent change. */
    private static final int MAX_COPIES = 3;
    /** Includes the start of the HTTP client in a cold JVM. */
    private static final long COMMAND_TIMEOUT_SECONDS = 30;

    private final Settings settings;
    private final @Nullable String address;
    private final Database database;
    private final AvailabilityCheck availability;
    private final RulesFromEtcd importer;

    public EtcdRules(Settings settings, Database database, AvailabilityCheck availability) {
        this.availability = availability;
        this.settings = settings;
        this.address = settings.rules();
        this.database = database;
        importer = new RulesFromEtcd(new RulesTable(database, settings.service()), availability);
    }

    /**
     * Imports changes until the result is closed.
     *
     * @throws ConfigException if the address or one of its TLS files is invalid
     */
    public @Nullable RulesFollower follow() {
        try {
            return address == null ? null : RulesFollower.start(address, settings.service(), database, availability);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("rules: " + e.getMessage());
        }
    }

    /**
     * Makes the key and the journal agree, and waits for at most 30 seconds. It also records etcd's position, so that a change made once
     * the calling command returns is known to be newer. A failure changes no active rules, and the controller tries again.
     *
     * @return why they do not agree
     */
    public Optional<String> reconcile() {
        String etcd = address;
        if (etcd == null) {
            return Optional.empty();
        }
        FutureTask<EtcdStatus> task = new FutureTask<>(() -> reconcile(etcd));
        Thread.ofPlatform().daemon().name("holdfast-etcd-reconcile").start(task);
        try {
            return Optional.of(task.get(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .filter(EtcdStatus::differs)
                    .map(EtcdStatus::text);
        } catch (ExecutionException | TimeoutException e) {
            return Optional.of("the key " + RulesKey.nameOf(settings.service())
                    + " in etcd may not show the active rules, because it could not be updated: "
                    + (e.getCause() == null ? "the request timed out" : e.getCause().getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            task.cancel(true);
        }
    }

    /** Like {@link #reconcile}, but without a time limit, and returns the resulting status. */
    public Optional<EtcdStatus> maintain() {
        try {
            return address == null ? Optional.empty() : Optional.of(reconcile(address));
        } catch (IOException | IllegalArgumentException e) {
            return status();
        }
    }

    private EtcdStatus reconcile(String etcd) throws IOException {
        try (RulesKey source = new RulesKey(etcd, settings.service())) {
            for (int copies = 0;; copies++) {
                importer.synchronize(source);
                Reading reading = source.read();
                Optional<String> active = importer.replacement(reading);
                if (active.isEmpty() || copies == MAX_COPIES) {
                    return statusOf(reading);
                }
                source.replace(reading, active.get());
            }
        }
    }

    /** Reads the key without importing it. */
    public Optional<EtcdStatus> status() {
        if (address == null) {
            return Optional.empty();
        }
        try (RulesKey source = new RulesKey(address, settings.service())) {
            return Optional.of(statusOf(source.read()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(new EtcdStatus(State.UNREACHABLE, "etcd is unreachable: " + e.getMessage()));
        }
    }

    private EtcdStatus statusOf(Reading reading) {
        String text = reading.value();
        if (text == null) {
            String absent = "etcd has no key " + RulesKey.nameOf(settings.service());
            return importer.isDeletionPending(reading)
                    ? new EtcdStatus(State.INACTIVE,
                            absent + ". Its deletion rolls back all traffic as soon as the old engine"
                                    + " responds; to prevent that, write the active rules again")
                    : new EtcdStatus(State.ABSENT, absent);
        }
        EtcdValue value = EtcdValue.of(text);
        if (!value.isValid()) {
            return new EtcdStatus(State.INVALID, value.problem());
        }
        List<String> unknown = Rules.parse(value.document()).upstreams().stream()
                .filter(name -> !settings.upstreams().contains(name)).toList();
        if (!unknown.isEmpty()) {
            return new EtcdStatus(State.INVALID, "the rules in etcd refer to the unknown upstream "
                    + String.join(", ", unknown) + "; allowed: " + String.join(", ", settings.upstreams()));
        }
        String active = new RulesTable(database, settings.service()).latest().document();
        if (EtcdValue.of(active).fingerprint().equals(value.fingerprint())) {
            return new EtcdStatus(State.ACTIVE, "the rules in etcd are active");
        }
        if (importer.isIgnored(reading)) {
            return new EtcdStatus(State.IGNORED, RulesFromEtcd.IGNORED);
        }
        return new EtcdStatus(State.INACTIVE, "the rules in etcd are not active. "
                + availability.obstacleWithoutFailover(active, value.document())
                        .map(outage -> "They cannot be applied while " + outage)
                        .orElse("To apply them, change their version while a router or controller is running. The controller"
                                + " replaces outdated rules if its user may write the key"));
    }
}
