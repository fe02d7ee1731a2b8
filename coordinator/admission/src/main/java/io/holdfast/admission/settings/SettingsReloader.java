package io.holdfast.admission.settings;

import io.holdfast.admission.audit.AuditEvent;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.config.ConfigException;
import io.holdfast.files.DurableFiles;
import io.holdfast.files.TextFile;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies each valid document of a source, and keeps the last one on disk. Thread-safe. */
public final class SettingsReloader implements AutoCloseable {

    /** The name of the last valid document in the data directory. */
    public static final String COPY = DataDirectory.SETTINGS_COPY;

    private static final Logger LOG = LoggerFactory.getLogger(SettingsReloader.class);
    /** Covers the first connection to etcd, without letting an unresponsive source prevent the start. */
    private static final long FIRST_READ_SECONDS = 10;

    private final @Nullable SettingsSource source;
    private final String name;
    private final Path copy;
    private final Path reservationsFile;
    private final boolean hasToken;
    private final InstantSource clock;
    private final AuditLog audit;
    private final LiveSettings live;
    private final CountDownLatch firstRead = new CountDownLatch(1);
    private SettingsSource.@Nullable Feed feed;
    private @Nullable SettingsDocument document;
    private @Nullable String lastText;
    private @Nullable SettingsCopy inForce;
    private Reservations reservations = Reservations.NONE;
    private boolean isUnsaved;
    private @Nullable String refusal;
    private @Nullable String failure;
    private Instant readAt;
    private boolean isClosed;

    /** The server cannot start with its settings. */
    public static final class InvalidSettingsException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public InvalidSettingsException(String message) {
            super(message);
        }
    }

    private SettingsReloader(@Nullable SettingsSource source, Path data, boolean hasToken, AuditLog audit,
            InstantSource clock) {
        this.source = source;
        this.name = String.valueOf(source);
        this.copy = data.resolve(COPY);
        this.reservationsFile = data.resolve(DataDirectory.RESERVATIONS);
        this.hasToken = hasToken;
        this.clock = clock;
        this.audit = audit;
        live = source == null ? LiveSettings.NONE : new LiveSettings(Settings.EMPTY);
        readAt = clock.instant();
    }

    /**
     * Loads the first settings, from the source or else from the copy.
     *
     * @param source null for a server without settings
     * @throws InvalidSettingsException if the document is invalid or unreadable, and there is no usable copy
     */
    public static SettingsReloader start(@Nullable SettingsSource source, Path data, boolean hasToken, AuditLog audit,
            InstantSource clock)
            throws InterruptedException {
        SettingsReloader reloader = new SettingsReloader(source, data, hasToken, audit, clock);
        if (source != null) {
            try {
                reloader.loadReservations();
                reloader.follow(source);
                if (!reloader.firstRead.await(FIRST_READ_SECONDS, TimeUnit.SECONDS)) {
                    reloader.failed(source + " did not respond within " + FIRST_READ_SECONDS + " s");
                }
                reloader.fallBackToCopy();
            } catch (InterruptedException | RuntimeException e) {
                reloader.close();
                throw e;
            }
        }
        return reloader;
    }

    public LiveSettings live() {
        return live;
    }

    /** Requests an additional read, without waiting for it. */
    public synchronized void refresh() {
        if (feed != null) {
            feed.refresh();
        }
    }

    private synchronized void loadReservations() {
        if (!hasToken || Files.notExists(reservationsFile)) {
            return;
        }
        try {
            reservations = Reservations.fromJson(Answers.JSON.readTree(reservationsFile.toFile()));
        } catch (IOException e) {
            throw new InvalidSettingsException("cannot read " + reservationsFile + " (" + e.getMessage()
                    + "): copy it from another node, or delete it to release the branches of deleted tokens");
        }
    }

    private synchronized void follow(SettingsSource source) {
        feed = source.follow(this::received, this::failed);
    }

    private synchronized void fallBackToCopy() {
        if (document != null) {
            return;
        }
        try {
            apply(copy.toString(), new SettingsCopy(TextFile.read(copy), Files.getLastModifiedTime(copy).toInstant()));
            LOG.atWarn().addKeyValue("file", copy).log("starting with the last valid settings");
        } catch (IOException | ConfigException e) {
            // With empty settings, this node would ignore tenants and reservations when it leads.
            throw new InvalidSettingsException(refusal != null
                    ? refusal
                    : "cannot read the settings, and " + copy + " has no usable copy: " + failure);
        }
        publish();
    }

    private synchronized void received(String text) {
        if (isClosed) {
            return;
        }
        if (failure != null) {
            LOG.info("the settings source is readable again");
        }
        failure = null;
        readAt = clock.instant();
        if (!text.equals(lastText)) {
            Instant changedAt = lastText == null ? changeTimeOfFirstRead() : readAt;
            lastText = text;
            try {
                apply(name, new SettingsCopy(text, changedAt));
                refusal = null;
                isUnsaved = true;
            } catch (RuntimeException e) {
                refusal = e instanceof ConfigException
                        ? String.valueOf(e.getMessage())
                        : name + " cannot be parsed: " + e;
                LOG.atError().addKeyValue("why", refusal)
                        .log("the settings document is refused: keeping the previous settings");
                audit.refused(event(name, ""), refusal);
            }
        }
        save();
        publish();
    }

    /** Each node has its own file, so a restart must not make an outdated one the newest document of the cluster. */
    private Instant changeTimeOfFirstRead() {
        if (!(source instanceof FileSource(Path file))) {
            return readAt;
        }
        Instant modified = Instant.ofEpochMilli(Math.max(file.toFile().lastModified(), copy.toFile().lastModified()));
        return modified.isBefore(readAt) ? modified : readAt;
    }

    /**
    * Applies another node's document if it is newer and the source provides none.
    *
    * @throws ConfigException if this release refuses it
    */
    public synchronized void adopt(String node, SettingsCopy offered) {
        if (isClosed || inForce == null || !live.status().mayBeOutdated(clock.instant())
                || !offered.readAt().isAfter(inForce.readAt())) {
            return;
        }
        apply("node " + node, offered);
        // The source takes precedence when it is back, even with unchanged text.
        lastText = null;
        isUnsaved = true;
        save();
        publish();
    }

    /** Adds the reservations of tokens that were both added and deleted while this node was absent. */
    public synchronized void inherit(Reservations offered) {
        if (isClosed || document == null) {
            return;
        }
        Reservations merged = reservations.plus(offered).after(document.settings());
        if (!merged.equals(reservations)) {
            enforce(document.settings(), merged);
            isUnsaved = true;
            save();
            publish();
        }
    }

    private void enforce(Settings settings, Reservations next) {
        reservations = next;
        live.update(next.applyTo(settings));
        next.warnings(settings).forEach(LOG::warn);
    }

    private synchronized void failed(String why) {
        if (isClosed) {
            return;
        }
        if (failure == null) {
            LOG.atWarn().addKeyValue("why", why).log("cannot read the settings: keeping the previous settings");
        }
        failure = why;
        save();
        publish();
    }

    private void apply(String origin, SettingsCopy given) {
        SettingsDocument next = SettingsParser.parse(origin, given.text(), hasToken);
        if (document == null || !document.sha256().equals(next.sha256())) {
            String changes = SettingsChanges.between(document == null ? Settings.EMPTY : document.settings(),
                    next.settings());
            enforce(next.settings(), reservations.after(next.settings()));
            var unused = audit.finished(event(origin, "sha256 " + next.sha256() + ": " + changes), "applied");
            next.warnings().forEach(LOG::warn);
        }
        document = next;
        inForce = given;
    }

    /** A full disk must not prevent a revocation, so the copy is written afterwards, and retried. */
    private void save() {
        if (!isUnsaved || inForce == null) {
            return;
        }
        try {
            DurableFiles.replace(reservationsFile, Answers.JSON.writeValueAsBytes(reservations.toJson()));
            DurableFiles.replace(copy, inForce.text().getBytes(StandardCharsets.UTF_8));
            Files.setLastModifiedTime(copy, FileTime.from(inForce.readAt()));
            isUnsaved = false;
        } catch (IOException e) {
            if (!live.status().isUnsaved()) {
                LOG.atError().addKeyValue("why", e.toString())
                        .log("cannot save the settings: a restart without the source would use an outdated copy");
            }
        }
    }

    private void publish() {
        live.report(new SourceStatus(document, inForce, refusal, failure, readAt, isUnsaved, reservations));
        firstRead.countDown();
    }

    private static AuditEvent event(String origin, String reason) {
        return new AuditEvent(origin, null, null, "settings", List.of(), reason);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (feed != null) {
            feed.close();
        }
    }
}
