package io.holdfast.node.config;

import io.holdfast.config.ConfigException;
import io.holdfast.config.tls.Identity;
import io.holdfast.config.tls.Trust;
import io.holdfast.files.PemFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The group of nodes that a server belongs to. Immutable and valid.
 *
 * @param node    which of the members this server is
 * @param members the nodes that a node without a log asks first, including this one. For a new group they are its founders, identical on
 *                every node; for a new node they are the present members. Once there is a log, it lists the members
 * @param tls     the certificates with which nodes identify each other at the addresses of their logs; null for plain text
 */
public record ClusterConfig(String node, List<Member> members, @Nullable Tls tls) {

    private static final int MOST_MEMBERS = 9;

    public ClusterConfig {
        members = List.copyOf(members);
        if (members.isEmpty() || members.size() > MOST_MEMBERS) {
            throw ConfigException.of(Setting.CLUSTER_MEMBERS, members.size() + " members",
                    "1 to " + MOST_MEMBERS + " members");
        }
        requireUnique("id", members.stream().map(Member::id).toList());
        requireUnique("Raft address", members.stream().map(Member::log).toList());
        requireUnique("URL", members.stream().map(member -> member.api().toString()).toList());
        if (members.stream().noneMatch(member -> member.id().equals(node))) {
            throw ConfigException.of(Setting.CLUSTER_NODE, node,
                    "one of the members: " + String.join(", ", members.stream().map(Member::id).toList()));
        }
    }

    /** Without TLS for the logs. */
    public ClusterConfig(String node, List<Member> members) {
        this(node, members, null);
    }

    private static void requireUnique(String what, List<String> values) {
        Set<String> seen = new HashSet<>();
        for (String value : values) {
            if (!seen.add(value)) {
                throw ConfigException.of(Setting.CLUSTER_MEMBERS, value, "a unique " + what + " for each member");
            }
        }
    }

    /** This server as a member. */
    public Member self() {
        return member(node);
    }

    /** @throws IllegalArgumentException if there is none with this id */
    public Member member(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown member " + id));
    }

    /**
     * Each node presents its certificate to the others, and accepts only certificates of the same authority.
     *
     * @param certificate of this node, with its chain; PEM
     * @param key         PKCS#8 key in PEM
     * @param ca          certificates of the authority that signs for the nodes of this group only; PEM
     */
    public record Tls(Path certificate, Path key, Path ca) {
        private static final IdentityFiles FILES = new IdentityFiles(Setting.CLUSTER_TLS_CERTIFICATE,
                Setting.CLUSTER_TLS_KEY);
        private static final String AUTHORITY = "a readable PEM file with certificates";

        public Tls {
            Identity identity = FILES.read(certificate, key);
            // Ratis reads all three itself.
            FILES.requireSimpleForms(certificate, key);
            List<X509Certificate> authorities = IdentityFiles.read(Setting.CLUSTER_TLS_CA, ca, AUTHORITY,
                    PemFile::certificates);
            IdentityFiles.look(Setting.CLUSTER_TLS_CA, ca, AUTHORITY, PemFile::requirePlainText);
            if (!identity.isSignedBy(authorities)) {
                throw ConfigException.of(Setting.CLUSTER_TLS_CA, ca,
                        "the certificate authority that signed " + certificate);
            }
        }
    }

    /**
     * Trusts this authority for requests to other nodes; null for Java's defaults.
     *
     * @throws UncheckedIOException if the file of the authority can no longer be read
     */
    public @Nullable X509TrustManager trust() {
        try {
            return Trust.beside(tls == null ? null : tls.ca());
        } catch (IOException e) {
            throw new UncheckedIOException(Setting.CLUSTER_TLS_CA.key() + ": " + e.getMessage(), e);
        }
    }

    /**
     * One node and its addresses.
     *
     * @param id      its name, which never changes
     * @param logHost host name or address for connections between the logs
     * @param logPort the port there
     * @param api     its URL for requests
     */
    public record Member(String id, String logHost, int logPort, URI api) {

        private static final Pattern FORM = Pattern
                .compile("([A-Za-z0-9][A-Za-z0-9_.-]{0,63})\\s+(\\[[0-9A-Fa-f:.]+]|[^\\s:]+):(\\d{1,5})\\s+(\\S+)");
        private static final String ALLOWED = "ID HOST:PORT URL, for example \"n1 10.0.0.1:36791 http://10.0.0.1:36789\"";
        private static final int MOST_PORT = 65_535;

        /**
         * @param text as in the configuration
         * @throws ConfigException if it describes no member
         */
        public static Member parse(String text) {
            Matcher parts = FORM.matcher(text.strip());
            if (!parts.matches()) {
                throw ConfigException.of(Setting.CLUSTER_MEMBERS, text, ALLOWED);
            }
            String host = parts.group(2);
            int port = Integer.parseInt(parts.group(3));
            if (port < 1 || port > MOST_PORT) {
                throw ConfigException.of(Setting.CLUSTER_MEMBERS, text, "a port from 1 to " + MOST_PORT);
            }
            return new Member(parts.group(1), host.startsWith("[") ? host.substring(1, host.length() - 1) : host, port,
                    parseApi(text, parts.group(4)));
        }

        private static URI parseApi(String text, String url) {
            try {
                URI api = new URI(url);
                boolean isHttp = "http".equals(api.getScheme()) || "https".equals(api.getScheme());
                boolean isBare = api.getRawUserInfo() == null && api.getRawQuery() == null
                        && api.getRawFragment() == null && (api.getPath().isEmpty() || api.getPath().equals("/"));
                if (isHttp && isBare && api.getHost() != null && api.getPort() > 0 && api.getPort() <= MOST_PORT) {
                    return new URI(api.getScheme(), null, api.getHost(), api.getPort(), null, null, null);
                }
            } catch (URISyntaxException e) {
                // Reported below.
            }
            throw ConfigException.of(Setting.CLUSTER_MEMBERS, text,
                    "a URL with scheme, host and port, for example http://10.0.0.1:36789");
        }

        /** The form of the configuration, which {@link #parse} reads. */
        public String text() {
            return id + " " + log() + " " + api;
        }

        /** As {@code host:port}. */
        public String log() {
            return (logHost.contains(":") ? "[" + logHost + "]" : logHost) + ":" + logPort;
        }
    }
}
