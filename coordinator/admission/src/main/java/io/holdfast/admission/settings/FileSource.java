package io.holdfast.admission.settings;

import io.holdfast.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A file, polled by content: modification times and file events miss the replaced symbolic link of a ConfigMap. */
public record FileSource(Path file) implements SettingsSource {

    private static final long POLL_MILLIS = 1_000;

    @Override
    public Feed follow(Consumer<String> onText, Consumer<String> onFailure) {
        Semaphore requests = new Semaphore(0);
        Thread thread = Thread.ofPlatform().name("holdfast-settings").daemon()
                .start(() -> poll(requests, onText, onFailure));
        return new Feed() {
            @Override
            public void refresh() {
                requests.release();
            }

            @Override
            public void close() {
                thread.interrupt();
            }
        };
    }

    private void poll(Semaphore requests, Consumer<String> onText, Consumer<String> onFailure) {
        try {
            while (true) {
                try {
                    onText.accept(TextFile.read(file));
                } catch (IOException e) {
                    onFailure.accept(file + " cannot be read: " + e.getMessage());
                }
                if (requests.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    requests.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
