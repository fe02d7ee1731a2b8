package io.holdfast.ingress.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class PortOwnerTest {

    private static final String SELF = "Process " + ProcessHandle.current().pid() + " (java)";

    @Test
    void itSaysWhoListensAndWhoseConnectionHasThePort() throws IOException {
        int free;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
            assertThat(PortOwner.describe(server.getLocalPort())).contains(SELF, "listens", "--port");
            assertThat(PortOwner.describe(client.getLocalPort())).contains(SELF, "connection",
                    "net.ipv4.ip_local_reserved_ports").containsPattern("port range is \\d+ to \\d+");
            free = server.getLocalPort();
        }
        assertThat(PortOwner.describe(free)).isEmpty();
    }
}
