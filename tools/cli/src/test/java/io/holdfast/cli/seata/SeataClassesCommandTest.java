package io.holdfast.cli.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles a supported application, and variations of it. */
class SeataClassesCommandTest {

    private static final String APPLICATION = """
            import java.lang.annotation.*;
            @Retention(RetentionPolicy.RUNTIME) @interface GlobalTransactional {}
            @Retention(RetentionPolicy.RUNTIME) @interface TwoPhaseBusinessAction {}
            @Retention(RetentionPolicy.RUNTIME) @interface BusinessActionContextParameter { String value(); }
            @Retention(RetentionPolicy.RUNTIME) @interface RefreshScope {}
            @Retention(RetentionPolicy.RUNTIME) @interface Scope { String value(); }
            @Retention(RetentionPolicy.RUNTIME) @interface Bean {}
            @Retention(RetentionPolicy.RUNTIME) @interface LocalTCC {}
            interface Derived extends Stock {}
            @LocalTCC interface Stock { @TwoPhaseBusinessAction void reserve(@BusinessActionContextParameter("item") String item); }
            interface Other { void reserve(String item); }
            class Store implements Stock { public void reserve(@BusinessActionContextParameter(value = "item") String item) {} }
            @Scope("singleton") class Shop { @GlobalTransactional public Object order() { return null; } }
            class Beans { @Bean Other other() { return null; } Stock stock() { return new Store(); } }
            """;

    private final Path directory;

    SeataClassesCommandTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void supportedApplicationPasses() throws IOException {
        CheckRun run = check(APPLICATION.replace("Other other", "@RefreshScope Other other"));

        assertThat(run.output()).contains("annotations: 2");
        assertThat(run.code()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Shop             | ShopProperties                    | ShopProperties: rename
            @LocalTCC        | ''                                | implement its interface directly
            implements Stock | implements Derived                | implement its interface directly
            Other other      | Shop other                        | Beans.other: use component scanning
            singleton        | prototype                         | Shop: make the bean a singleton
            class Store      | @RefreshScope class Store         | Store: make the bean a singleton
            Stock stock      | @Bean Object stock                | Beans.stock: use component scanning
            class Beans      | @GlobalTransactional class Beans  | Beans: annotate each method
            class Store      | class Store extends Shop          | Store: move its actions
            public Object    | Object                            | Shop.order: make it public
            public void      | public final void                 | Store.reserve: make it public
            Object           | java.util.concurrent.Future<?>    | make it synchronous
            class Shop {     | class Shop { void a() { order(); } | call it from another bean
            class Beans {    | class Beans extends Shop { public Object order() { return 1; } | annotate its implementation
            implements Stock | implements Other, Stock           | exactly one interface
            value = "item"   | "other"                           | give it the same
            "item"           | "actionName"                      | used by the client
            String item      | long item                         | pass it as a String
            """)
    void unsafeChangeIsRejected(String from, String to, String message) throws IOException {
        CheckRun run = check(APPLICATION.replace(from, to));

        assertThat(run.output()).contains(message);
        assertThat(run.code()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"@RefreshScope, make the bean a singleton", "@GlobalTransactional, annotate each method"})
    void composedAnnotationIsRejected(String annotation, String message) throws IOException {
        CheckRun run = check(APPLICATION.replace("class Store",
                annotation + " @Retention(RetentionPolicy.RUNTIME) @interface Own {} @Own class Store"));

        assertThat(run.output()).contains(message);
        assertThat(run.code()).isOne();
    }

    @Test
    void missingInterfaceIsAnError() throws IOException {
        check(APPLICATION.replace("class Store implements Stock {",
                "class BusinessActionContext {} class Store implements Stock { void commit(BusinessActionContext c) {}"));
        Files.delete(directory.resolve("Stock.class"));
        CheckRun run = CheckRun.ofClasses(directory);

        assertThat(run.output()).contains("Stock is missing");
        assertThat(run.code()).isEqualTo(3);
    }

    @Test
    void librariesOfAnArchiveAreChecked() throws IOException {
        check(APPLICATION.replace("singleton", "prototype"));
        byte[] library = archive("Shop.class", Files.readAllBytes(directory.resolve("Shop.class")));

        assertThat(CheckRun
                .ofClasses(Files.write(directory.resolve("app.jar"), archive("BOOT-INF/lib/shop.jar", library))).code())
                .isOne();
    }

    @Test
    void actionOfTheClientIsIgnored() throws IOException {
        Files.write(directory.resolve("seata-all.jar"),
                archive("org/apache/seata/integration/rocketmq/Action.class", new byte[1]));

        assertThat(check(APPLICATION).code()).isZero();
    }

    @Test
    void inputWithoutAnnotatedClassesIsAnError() throws IOException {
        assertThat(CheckRun.ofClasses(directory).code()).isEqualTo(3);
        assertThat(CheckRun.ofClasses(directory.resolve("missing")).output()).contains("no such file");
        assertThat(CheckRun.ofClasses(Files.writeString(directory.resolve("Broken.class"), "text")).code())
                .isEqualTo(3);
        assertThat(CheckRun.ofClasses(directory).output()).contains("ERROR", "Broken.class");
    }

    private static byte[] archive(String name, byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream archive = new ZipOutputStream(bytes)) {
            archive.putNextEntry(new ZipEntry(name));
            archive.write(content);
        }
        return bytes.toByteArray();
    }

    private CheckRun check(String source) throws IOException {
        Path file = Files.writeString(directory.resolve("Application.java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", directory.toString(),
                file.toString())).isZero();
        return CheckRun.ofClasses(directory);
    }
}
