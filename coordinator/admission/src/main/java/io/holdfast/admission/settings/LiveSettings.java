package io.holdfast.admission.settings;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings in force on this node. Thread-safe. */
public final class LiveSettings {

    /** For a server without a settings source. Never changes. */
    public static final LiveSettings NONE = new LiveSettings(Settings.EMPTY, false);

    private static final Logger LOG = LoggerFactory.getLogger(LiveSettings.class);

    private final boolean isConfigured;
    private final List<Consumer<Settings>> listeners = new CopyOnWriteArrayList<>();
    private volatile Settings current;
    private volatile SourceStatus status = SourceStatus.NONE;

    public LiveSettings(Settings initial) {
        this(initial, true);
    }

    private LiveSettings(Settings initial, boolean isConfigured) {
        this.current = initial;
        this.isConfigured = isConfigured;
    }

    public Settings current() {
        return current;
    }

    public SourceStatus status() {
        return status;
    }

    void report(SourceStatus latest) {
        status = latest;
    }

    /** Whether the server has a settings source. Constant while it runs. */
    public boolean isConfigured() {
        return isConfigured;
    }

    /** Calls the listener now and after each change. Listeners run one at a time, in order of registration, and must not block. */
    public synchronized void onChange(Consumer<Settings> listener) {
        if (isConfigured) {
            listeners.add(listener);
        }
        listener.accept(current);
    }

    /** Replaces the settings, and notifies the listeners if they differ. */
    public synchronized void update(Settings next) {
        if (!isConfigured) {
            throw new IllegalStateException("the server has no settings source");
        }
        if (next.equals(current)) {
            return;
        }
        current = next;
        for (Consumer<Settings> listener : listeners) {
            try {
                listener.accept(next);
            } catch (RuntimeException e) {
                // The remaining listeners may have a token to revoke.
                LOG.error("a component failed to apply the new settings", e);
            }
        }
    }
}
