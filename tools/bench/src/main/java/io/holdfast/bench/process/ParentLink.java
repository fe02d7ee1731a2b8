package io.holdfast.bench.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.LinkedBlockingQueue;

/** The child's end of the connection to a {@link ChildJvm}. The child ends when its parent has ended, for any reason. */
public final class ParentLink {

    static final String RESPONSE = "#response ";
    private static final int ORPHANED = 1;

    private final LinkedBlockingQueue<String> requests = new LinkedBlockingQueue<>();
    private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);

    private ParentLink() {
    }

    /** Takes control of standard input and output. */
    public static ParentLink open() {
        ParentLink link = new ParentLink();
        Thread.ofPlatform().daemon().name("bench-parent").start(link::listen);
        return link;
    }

    private void listen() {
        try {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach(requests::add);
        } finally {
            Runtime.getRuntime().halt(ORPHANED);
        }
    }

    /** Waits for the next request. */
    public <T> T next(Class<T> type) throws InterruptedException, IOException {
        return ChildJvm.JSON.readValue(requests.take(), type);
    }

    /** Blocks until this process is ended. */
    public void awaitEnd() throws InterruptedException {
        Thread.sleep(Long.MAX_VALUE);
    }

    /** Responds to a request, or reports a result without one. */
    public void answer(Object response) throws IOException {
        out.println(RESPONSE + ChildJvm.JSON.writeValueAsString(response));
    }

    /** Sends a progress message. */
    public void say(String line) {
        out.println(line);
    }
}
