package io.holdfast.client.internal.remote;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The version of this library. It comes from a resource, because repackaging an application replaces the manifest. */
final class ClientVersion {

    private static final String UNKNOWN = "unknown";

    static final String CURRENT = read();

    private ClientVersion() {
    }

    private static String read() {
        try (InputStream resource = ClientVersion.class.getResourceAsStream("version.txt")) {
            String version = resource == null
                    ? ""
                    : new String(resource.readAllBytes(), StandardCharsets.UTF_8).strip();
            // An IDE may copy the resource without replacing the placeholder.
            return version.isEmpty() || version.startsWith("$") ? UNKNOWN : version;
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
