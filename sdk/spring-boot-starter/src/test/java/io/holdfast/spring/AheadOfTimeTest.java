package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.generate.ClassNameGenerator;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.FileSystemGeneratedFiles;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.web.client.RestClientAutoConfiguration;
import org.springframework.boot.autoconfigure.web.reactive.function.client.WebClientAutoConfiguration;
import org.springframework.boot.web.client.RestClientCustomizer;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.javapoet.ClassName;

/** Applications are built with code that Spring generates from their beans, for a faster start ({@code spring.aot.enabled}). */
class AheadOfTimeTest {

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({HoldfastAutoConfiguration.class, JoiningAutoConfiguration.class,
            TaskExecutionAutoConfiguration.class, RestClientAutoConfiguration.class, WebClientAutoConfiguration.class})
    static class Application {
        @Bean
        DataSource db() {
            return Databases.fresh();
        }

        @Bean
        Stock stock(DataSource db) {
            return new Warehouse(db);
        }
    }

    private static <C extends GenericApplicationContext> C in(C context) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        environment.getPropertySources().addFirst(new MapPropertySource("test", Map.of("holdfast.server", "embedded")));
        context.setEnvironment(environment);
        return context;
    }

    /** Writes and compiles the code that replaces the search for beans. */
    private static void generate(Path sources, Path classes) throws IOException {
        AnnotationConfigApplicationContext application = in(new AnnotationConfigApplicationContext());
        application.register(Application.class);
        DefaultGenerationContext code = new DefaultGenerationContext(
                new ClassNameGenerator(ClassName.get(AheadOfTimeTest.class)),
                new FileSystemGeneratedFiles(sources));
        new ApplicationContextAotGenerator().processAheadOfTime(application, code);
        code.writeGeneratedContent();

        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter problems = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
                Stream<Path> written = Files.walk(sources)) {
            List<Path> java = written.filter(file -> file.toString().endsWith(".java")).toList();
            boolean isCompiled = compiler.getTask(problems, files, null,
                    List.of("-proc:none", "-nowarn", "-d", classes.toString(), "-classpath",
                            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))),
                    null, files.getJavaFileObjectsFromPaths(java)).call();
            assertThat(isCompiled).as("%s", problems).isTrue();
        }
    }

    /** Generated code calls package-private methods, so each class has to be loaded beside the one that it is for. */
    private static void load(Path classes) throws Exception {
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = classes.relativize(file).toString().replace(File.separatorChar, '.');
                Class<?> neighbour = name.startsWith(AheadOfTimeTest.class.getName())
                        ? AheadOfTimeTest.class
                        : Class.forName(name.substring(0, name.indexOf("__")));
                MethodHandles.privateLookupIn(neighbour, MethodHandles.lookup()).defineClass(Files.readAllBytes(file));
            }
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void theStarterWorksWithGeneratedCode(@TempDir Path sources, @TempDir Path classes) throws Exception {
        generate(sources, classes);
        load(classes);
        var beans = (ApplicationContextInitializer<GenericApplicationContext>) Class
                .forName(AheadOfTimeTest.class.getName() + "__ApplicationContextInitializer")
                .getDeclaredConstructor().newInstance();
        try (GenericApplicationContext application = in(new GenericApplicationContext())) {
            beans.initialize(application);
            application.refresh();
            Stock stock = application.getBean(Stock.class);
            assertThat(application.getBean(Holdfast.class).tcc().and(stock::reserve, "tea").run())
                    .isInstanceOf(Outcome.Confirmed.class);
            assertThat(application.getBeansOfType(RestClientCustomizer.class))
                    .containsKey("holdfastRestClientCustomizer");
        }
    }
}
