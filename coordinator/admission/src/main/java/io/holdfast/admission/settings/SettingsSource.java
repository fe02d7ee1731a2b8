package io.holdfast.admission.settings;

import java.util.function.Consumer;

/** The location of the settings document. Its {@code toString} contains no credentials. */
public sealed interface SettingsSource permits FileSource, EtcdSource {

    /** Reads the document repeatedly on a background thread, and passes on either its text or the reason why it cannot be read. */
    Feed follow(Consumer<String> onText, Consumer<String> onFailure);

    /** A source that is being followed. */
    interface Feed extends AutoCloseable {
        /** Requests an additional read, without waiting for it. */
        void refresh();

        @Override
        void close();
    }
}
