package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testkit.component.Go;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Builds and starts the program in {@code src/test/go}. seata-go supports only MySQL's protocol. */
enum GoDriver {
    AT("go.mod", "seata-at-mysql"),
    /** The client's version for AT has only a stub for XA. */
    XA("xa.mod", "seata-xa-mysql");

    private static final String CONFIGURATION = """
            seata:
              application-id: %s
              tx-service-group: default_tx_group
              service:
                vgroup-mapping: {default_tx_group: default}
                grouplist: {default: "%s"}
            """;

    private final String modules;
    private final String sqlDriver;
    private final Path executable = Workspace.BUILD.resolve("go-driver-" + name());

    GoDriver(String modules, String sqlDriver) {
        this.modules = modules;
        this.sqlDriver = sqlDriver;
    }

    private void build() throws Exception {
        Path log = Workspace.newLog("go");
        Process go = Workspace.start(
                Go.build("-modfile=" + modules, "-o", executable.toString())
                        .directory(Workspace.DRIVER.resolveSibling("go").toFile()).redirectErrorStream(true)
                        .redirectOutput(log.toFile()));
        assertThat(go.waitFor()).as("the exit code of Go; see %s", log).isZero();
    }

    Application start(String name, Server server) throws Exception {
        build();
        Path configuration = Files.writeString(Workspace.BUILD.resolve(name + ".yml"),
                CONFIGURATION.formatted(name, server.address()));
        URI orders = URI.create(Dialect.MARIADB.database("orders").url().substring("jdbc:".length()));
        return new Application(name, List.of(server),
                new ProcessBuilder(executable.toString(), configuration.toString(), sqlDriver,
                        "root:@tcp(" + orders.getAuthority() + ")" + orders.getPath()
                                + "?multiStatements=true&interpolateParams=true"));
    }
}
