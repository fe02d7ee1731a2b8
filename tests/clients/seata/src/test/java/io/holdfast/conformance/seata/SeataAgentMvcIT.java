package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The agent with a recent Spring MVC. */
@Tag("nightly")
class SeataAgentMvcIT {

    @Test
    void brokenOutgoingConnectionIsNoSuccessfulResponse() throws Exception {
        ClientVersion client = ClientVersion.SELECTED;
        Path directory = Files.createDirectories(Workspace.BUILD.resolve("mvc").resolve(client.number()));
        String libraries = Libraries.resolve("mvc/libraries.xml", directory.resolveSibling("classpath.txt"))
                + File.pathSeparator + Hibernate.V6.classPath();
        Path classes = client.compile(directory, libraries, "mvc/*.java", source -> source);

        try (Application shop = Deployment.on(Dialect.MARIADB).start("mvc", Application.WITH_AGENT, "driver.mode=at",
                "--class-path=" + classes + File.pathSeparator + libraries)) {
            assertThat(shop.scenario("", "BrokenCalls.call", "/uncaught")).isEqualTo("500");
            assertThat(shop.scenario("", "BrokenCalls.call", "/rethrown")).isEqualTo("500");
            assertThat(shop.scenario("", "BrokenCalls.call", "/handled")).isEqualTo("200");
        }
    }
}
