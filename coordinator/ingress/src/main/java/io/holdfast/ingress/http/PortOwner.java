package io.holdfast.ingress.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the process on Linux that uses a TCP port which cannot be bound, for the message to the operator. */
public final class PortOwner {

    private static final Path PROC = Path.of("/proc");
    /** Number, local address and port, remote address and port, state; the tenth field is the inode of the socket. */
    private static final Pattern SOCKET = Pattern
            .compile("\\s*\\d+: [0-9A-F]+:([0-9A-F]{4}) \\S+ ([0-9A-F]{2})(?: +\\S+){5} +(\\d+).*");
    private static final String LISTENS = "0A";
    /** A closed connection without an owner: it does not prevent binding. */
    private static final String TIME_WAIT = "06";

    private PortOwner() {
    }

    private record Socket(boolean listens, String inode) {}

    /** Sentences that name the process and say what to do; empty if it cannot be found. */
    public static String describe(int port) {
        try {
            Socket socket = find(port);
            if (socket == null) {
                return "";
            }
            String process = processWith(socket.inode());
            if (socket.listens()) {
                return ". " + process + " listens on this port: stop it, or choose another port with --port";
            }
            return ". " + process + " uses this port for an outgoing connection: the ephemeral port range is "
                    + range() + ". Start again when the connection has closed, and reserve the port with the setting"
                    + " net.ipv4.ip_local_reserved_ports (docs/operations/install.md)";
        } catch (IOException e) {
            return "";
        }
    }

    private static @Nullable Socket find(int port) throws IOException {
        Socket connected = null;
        for (String table : List.of("net/tcp", "net/tcp6")) {
            Path file = PROC.resolve(table);
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                Matcher matcher = SOCKET.matcher(line);
                if (matcher.matches() && Integer.parseInt(matcher.group(1), 16) == port
                        && !matcher.group(2).equals(TIME_WAIT)) {
                    Socket socket = new Socket(matcher.group(2).equals(LISTENS), matcher.group(3));
                    if (socket.listens()) {
                        return socket;
                    }
                    connected = socket;
                }
            }
        }
        return connected;
    }

    private static String processWith(String inode) throws IOException {
        Path wanted = Path.of("socket:[" + inode + "]");
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                if (holds(process, wanted)) {
                    return "Process " + process.getFileName() + " ("
                            + Files.readString(process.resolve("comm"), StandardCharsets.ISO_8859_1).strip() + ")";
                }
            }
        }
        return "Another process";
    }

    private static boolean holds(Path process, Path socket) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path file : files) {
                if (Files.isSymbolicLink(file) && Files.readSymbolicLink(file).equals(socket)) {
                    return true;
                }
            }
        } catch (IOException e) {
            // It belongs to another user, or has ended meanwhile.
        }
        return false;
    }

    private static String range() throws IOException {
        // Files.readString begins with a read of one byte, after which this file reports its end.
        return Files.readAllLines(PROC.resolve("sys/net/ipv4/ip_local_port_range")).getFirst().replace("\t", " to ");
    }
}
