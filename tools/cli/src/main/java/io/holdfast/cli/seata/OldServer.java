package io.holdfast.cli.seata;

import io.holdfast.cli.seata.Finding.Status;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An address at which the clients have reached their coordinator until now. */
record OldServer(String host, int port) {

    private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+]):([1-9]\\d{0,4})");
    private static final int MAX_PORT = 65_535;
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

    static OldServer parse(String text) {
        Matcher address = ADDRESS.matcher(text);
        if (!address.matches() || Integer.parseInt(address.group(2)) > MAX_PORT) {
            throw new IllegalArgumentException("--old-server is invalid; allowed: HOST:PORT, such as 10.0.0.5:8091");
        }
        return new OldServer(address.group(1), Integer.parseInt(address.group(2)));
    }

    /** Only a refusal proves a stop: a server behind a firewall or a broken link may still serve other hosts. */
    Finding checkStopped() {
        try {
            return accepts()
                    ? new Finding(Status.BLOCKED, this + ": still accepts connections; stop it")
                    : new Finding(Status.OK, this + ": refuses connections");
        } catch (IOException e) {
            return new Finding(Status.ERROR, this + ": cannot tell whether it has stopped: " + e);
        }
    }

    /** A mistyped address would later pass as a stopped server. */
    Finding checkRunning() {
        try {
            return accepts()
                    ? new Finding(Status.OK, this + ": is running")
                    : new Finding(Status.NOTE, this + ": already refuses connections; verify the address");
        } catch (IOException e) {
            return new Finding(Status.ERROR, this + ": is not reachable: " + e);
        }
    }

    private boolean accepts() throws IOException {
        for (InetAddress address : InetAddress.getAllByName(host)) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS);
                return true;
            } catch (ConnectException refused) {
                // The name may have another address.
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
