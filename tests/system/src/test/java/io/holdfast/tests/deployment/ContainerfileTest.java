package io.holdfast.tests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The image starts the server as the launcher does, as the user that the pods have. */
class ContainerfileTest {

    @Test
    void itRunsTheCommandOfAnUnpackedRelease() throws IOException {
        String command = DeploymentFiles.texts(new ObjectMapper().readTree(only("ENTRYPOINT"))).getFirst();
        List<String> copied = words(only("COPY"));
        assertThat(copied.getFirst()).isEqualTo(".");
        assertThat(DeploymentFiles.COMMAND).isExecutable();
        assertThat(Path.of(command)).isEqualTo(Path.of(copied.get(1)).resolve(DeploymentFiles.COMMAND_IN_RELEASE));
    }

    @Test
    void itsUserPortsAndConfigurationAreThoseOfThePods() throws IOException {
        PodTemplate pods = new PodTemplate(Kustomization.of(DeploymentFiles.THREE_NODES));
        var context = pods.spec().path("securityContext");
        assertThat(only("USER"))
                .isEqualTo(context.path("runAsUser").asInt() + ":" + context.path("runAsGroup").asInt());
        assertThat(words(only("EXPOSE"))).containsExactly(Integer.toString(pods.port("api")),
                Integer.toString(pods.port("log")));
        List<String> alone = DeploymentFiles.texts(new ObjectMapper().readTree(only("CMD")));
        assertThat(pods.arguments("a-pod")).startsWith(alone.toArray(String[]::new));
        assertThat(pods.container().has("command")).as("the image says how Java is started").isFalse();
        assertThat(pods.mountOf(Path.of(only("WORKDIR"))).path("name").asText()).isEqualTo("data");
    }

    private static String only(String instruction) throws IOException {
        List<String> found = instructions().filter(line -> line.startsWith(instruction + " ")).toList();
        assertThat(found).as("instructions %s", instruction).hasSize(1);
        return found.getFirst().substring(instruction.length() + 1);
    }

    private static List<String> words(String text) {
        return Pattern.compile(" ").splitAsStream(text).toList();
    }

    private static Stream<String> instructions() throws IOException {
        return Files.readString(DeploymentFiles.CONTAINERFILE).replaceAll("\\\\\n\\s*", "").lines()
                .filter(line -> !line.startsWith("#"));
    }
}
