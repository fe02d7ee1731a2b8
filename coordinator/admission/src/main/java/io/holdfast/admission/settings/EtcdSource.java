package io.holdfast.admission.settings;

import io.holdfast.etcd.EtcdAddress;
import io.holdfast.etcd.EtcdClient;
import io.holdfast.etcd.Keys;
import io.holdfast.etcd.Subscription;
import io.holdfast.files.TextFile;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** A watched etcd key: the path of the address, or {@code /holdfast/settings}. */
public record EtcdSource(EtcdAddress address) implements SettingsSource {

    @Override
    public Feed follow(Consumer<String> onText, Consumer<String> onFailure) {
        EtcdClient client = new EtcdClient(address);
        Subscription subscription = client.follow(Keys.exactly(key()), snapshot -> {
            if (snapshot.entries().isEmpty()) {
                onFailure.accept(this + " cannot be read: no such key");
                return;
            }
            String text = snapshot.entries().getFirst().value();
            // The copy on disk must be readable too.
            if (text.getBytes(StandardCharsets.UTF_8).length > TextFile.MAX_BYTES) {
                onFailure.accept(this + " cannot be read: the value is larger than " + TextFile.MAX_BYTES + " bytes");
            } else {
                onText.accept(text.startsWith("\uFEFF") ? text.substring(1) : text);
            }
        }, failure -> onFailure.accept(String.valueOf(failure.getMessage())));
        return new Feed() {
            @Override
            public void refresh() {
                subscription.refresh();
            }

            @Override
            public void close() {
                subscription.close();
                client.close();
            }
        };
    }

    private String key() {
        return address.path().isEmpty() ? "/holdfast/settings" : "/" + address.path();
    }

    @Override
    public String toString() {
        return address + key();
    }
}
