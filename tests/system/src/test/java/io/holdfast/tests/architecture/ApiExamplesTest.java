package io.holdfast.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.processor.HoldfastProcessor;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the examples of the API reference with Holdfast's checks. An example consists of branch contracts or of class members. */
class ApiExamplesTest {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../.."));
    private static final List<String> API_SOURCES = List.of("api/java/src/main/java/io/holdfast/api",
            "sdk/client/src/main/java/io/holdfast/client", "sdk/fence/src/main/java/io/holdfast/fence",
            "sdk/redis/src/main/java/io/holdfast/redis");
    private static final Pattern IN_JAVADOC = Pattern.compile("<pre>\\s*\\{@code(.*?)}\\s*</pre>", Pattern.DOTALL);
    private static final Pattern IN_MARKDOWN = Pattern.compile("```java(.*?)```", Pattern.DOTALL);
    private static final String HEADER = """
            package example;
            import io.holdfast.api.*; import io.holdfast.check.*; import io.holdfast.client.*; import io.holdfast.fence.*;
            import io.holdfast.redis.*; import io.holdfast.router.*; import io.holdfast.router.Flow;
            import io.holdfast.router.engine.Engine; import io.holdfast.test.*; import io.lettuce.core.RedisClient;
            import java.nio.file.Path; import java.sql.*; import java.time.Duration; import java.util.*;
            import java.util.concurrent.*; import java.util.function.*; import javax.sql.DataSource; import org.junit.jupiter.api.*;
            import org.springframework.beans.factory.annotation.Autowired; import org.springframework.jdbc.core.JdbcTemplate;
            """;

    private record Example(String origin, String code) {

        JavaFileObject source(int number) {
            String name = origin + "Example" + number;
            return SimpleJavaFileObject.forSource(URI.create("string:///" + name + ".java"),
                    HEADER + (code.startsWith("@Branch") ? code : "class " + name + " {\n" + code + "\n}"));
        }
    }

    @Test
    void everyEntryPointHasAJavadocExampleThatCompiles(@TempDir Path output) throws IOException {
        List<Example> examples = new ArrayList<>();
        for (String folder : API_SOURCES) {
            try (DirectoryStream<Path> sources = Files.newDirectoryStream(ROOT.resolve(folder), "[A-Z]*.java")) {
                for (Path source : sources) {
                    examples.addAll(find(IN_JAVADOC, String.valueOf(source.getFileName()).replace(".java", ""),
                            Files.readString(source).replaceAll("(?m)^ *\\*", "")));
                }
            }
        }
        assertThat(examples).map(Example::origin).contains("Branch", "GlobalTransaction", "Holdfast", "Tcc", "Saga",
                "Messages", "Workflow", "TransactionContext", "TenantSource", "Fence", "JdbcFence", "RedisFence");
        assertThat(diagnostics(examples, output)).isEmpty();
    }

    @Test
    void examplesOfTheReferencePageCompile(@TempDir Path output) throws IOException {
        List<Example> examples = find(IN_MARKDOWN, "Page",
                Files.readString(ROOT.resolve("docs/reference/java-api.md")));
        assertThat(examples).isNotEmpty();
        assertThat(diagnostics(examples, output)).isEmpty();
    }

    @Test
    void anExampleThatFailsACheckIsReported(@TempDir Path output) {
        Example dropped = new Example("Dropped", "void pay(Holdfast holdfast) { holdfast.resume(\"cart\"); }");
        assertThat(diagnostics(List.of(dropped), output)).singleElement().asString().contains("[holdfast K05]");
    }

    private static List<Example> find(Pattern block, String origin, String text) {
        return block.matcher(text).results().map(match -> new Example(origin, match.group(1).strip())).toList();
    }

    private static List<String> diagnostics(List<Example> examples, Path output) {
        List<JavaFileObject> sources = new ArrayList<>();
        examples.forEach(example -> sources.add(example.source(sources.size())));
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        JavaCompiler.CompilationTask task = ToolProvider.getSystemJavaCompiler().getTask(null, null, diagnostics,
                List.of("-d", output.toString(), "-Xlint:deprecation"), null, sources);
        task.setProcessors(List.of(new HoldfastProcessor()));
        task.call();
        return diagnostics.getDiagnostics().stream().map(Object::toString).toList();
    }
}
