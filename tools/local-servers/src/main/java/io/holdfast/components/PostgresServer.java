package io.holdfast.components;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The PostgreSQL server of this machine's distribution on a free port, with its data at a site. By default it detaches from the
 * process that starts it: the owner of the site ends it by the file {@code postmaster.pid} in its data. Immutable.
 */
public final class PostgresServer {
    /** The directory of its data at the site. */
    public static final String DATA = "postgres-data";
    private static final String USER = "postgres";
    private static final String INSTALLER = "initdb";
    private static final String SERVER = "postgres";
    private static final String STARTER = "pg_ctl";
    /** Gives root's processes another user: PostgreSQL refuses to run as root. */
    private static final String OTHER_USER = "unshare";

    private final int port;

    private PostgresServer(int port) {
        this.port = port;
    }

    /** The programs that it needs. */
    public static List<String> programs() {
        return isRoot() ? List.of(INSTALLER, STARTER, OTHER_USER) : List.of(INSTALLER, STARTER);
    }

    /**
     * Installs and starts a server, and waits until it takes connections.
     *
     * @throws IOException if it does not; the message contains its output
     */
    public static PostgresServer start(Site site) throws MissingProgramException, IOException, InterruptedException {
        Path data = site.directory().resolve(DATA);
        PostgresServer server = install(site);
        run(site, "postgres-start", STARTER, List.of("start", "--pgdata=" + data, "--wait", "--timeout=60", "--silent",
                "--log=" + site.log("postgres")));
        return server;
    }

    /**
     * As {@link #start}, but the server does not detach: it remains a process of the site.
     *
     * @param options more options of {@code postgres}
     */
    public static PostgresServer startAttached(Site site, String... options)
            throws MissingProgramException, IOException, InterruptedException {
        Path data = site.directory().resolve(DATA);
        PostgresServer server = install(site);
        List<String> all = new ArrayList<>(List.of("-D", data.toString()));
        all.addAll(List.of(options));
        ChildProcess.start(site, SERVER, command(SERVER, all)).await(() -> {
            if (Files.readAllLines(data.resolve("postmaster.pid")).stream()
                    .noneMatch(line -> line.startsWith("ready"))) {
                throw new IOException("it does not accept connections yet");
            }
        });
        return server;
    }

    private static PostgresServer install(Site site) throws MissingProgramException, IOException, InterruptedException {
        Path data = site.directory().resolve(DATA);
        PostgresServer server = new PostgresServer(FreePort.choose());
        // Not synced: at most an empty database is lost, in a crash of the machine.
        run(site, "postgres-install", INSTALLER, List.of("--pgdata=" + data, "--username=" + USER, "--auth=trust",
                "--encoding=UTF8", "--locale=C", "--no-sync"));
        Files.writeString(data.resolve("postgresql.conf"), server.configuration(), StandardOpenOption.APPEND);
        return server;
    }

    /** The JDBC URL of a database that exists, with the user in it. */
    public String url(String database) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?user=" + USER;
    }

    private String configuration() {
        return """

                port = %s
                listen_addresses = '127.0.0.1'
                unix_socket_directories = ''
                fsync = on
                synchronous_commit = on
                max_connections = 60
                shared_buffers = 32MB
                jit = off
                """.formatted(Integer.toString(port));
    }

    private static void run(Site site, String name, String program, List<String> options)
            throws MissingProgramException, IOException, InterruptedException {
        try {
            ChildProcess.start(site, name, command(program, options)).awaitSuccess();
        } catch (IOException e) {
            throw isRoot()
                    ? new IOException(e.getMessage()
                            + "\nPostgreSQL does not run as root. Permit 'unshare -U', or run this command as an ordinary user.",
                            e)
                    : e;
        }
    }

    private static List<String> command(String program, List<String> options) throws MissingProgramException {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            command.addAll(List.of(Programs.required(OTHER_USER).toString(), "-U"));
        }
        command.add(Programs.required(program).toString());
        command.addAll(options);
        return command;
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }
}
