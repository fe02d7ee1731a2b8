package io.holdfast.client.internal.remote;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the nodes are and who calls.
 *
 * @param name      of this service, for people
 * @param token     null for none
 * @param authority file with certificates to trust; null for those that Java trusts
 * @param slots     calls to the participants of this process at a time
 */
public record RemoteSettings(List<URI> nodes, String name, @Nullable String token, @Nullable Path authority,
        int slots) {

    private static final int DEFAULT_SLOTS = 256;
    private static final int MOST_SLOTS = 4_096;
    private static final int MAX_NAME_CHARS = 64;

    public static RemoteSettings of(Map<String, String> settings) {
        List<URI> nodes = new ArrayList<>();
        for (String node : settings.getOrDefault("holdfast.server", "").split(",")) {
            nodes.add(node(node.strip()));
        }
        String token = settings.getOrDefault("holdfast.token", "").strip();
        return new RemoteSettings(nodes, shown(settings.getOrDefault("holdfast.name", "application")),
                token.isEmpty() ? null : token, authority(settings.getOrDefault("holdfast.ca", "").strip()),
                slots(settings.getOrDefault("holdfast.slots", String.valueOf(DEFAULT_SLOTS))));
    }

    private static URI node(String text) {
        URI uri;
        try {
            uri = URI.create(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("holdfast.server=" + text + " is not a valid URL", e);
        }
        boolean isPlain = uri.getScheme() != null && uri.getScheme().matches("https?") && uri.getHost() != null
                && uri.getPort() > 0 && (uri.getPath() == null || uri.getPath().matches("/?"))
                && uri.getUserInfo() == null && uri.getQuery() == null;
        if (!isPlain) {
            throw new IllegalArgumentException("holdfast.server=" + (uri.getUserInfo() == null
                    ? text
                    : "a URL with a"
                            + " password")
                    + " is not allowed; allowed: http or https, host and port, for example"
                    + " http://127.0.0.1:36789");
        }
        return uri;
    }

    private static @Nullable Path authority(String file) {
        if (file.isEmpty()) {
            return null;
        }
        if (!Files.isReadable(Path.of(file))) {
            throw new IllegalArgumentException("holdfast.ca=" + file + " cannot be read");
        }
        return Path.of(file);
    }

    private static int slots(String text) {
        try {
            int slots = Integer.parseInt(text.strip());
            if (slots > 0 && slots <= MOST_SLOTS) {
                return slots;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw new IllegalArgumentException("holdfast.slots=" + text + "; allowed: 1 to " + MOST_SLOTS);
    }

    /** The server shows visible ASCII characters only. */
    private static String shown(String name) {
        String visible = name.replaceAll("[^!-~]", "-");
        return visible.isEmpty() ? "application" : visible.substring(0, Math.min(MAX_NAME_CHARS, visible.length()));
    }
}
