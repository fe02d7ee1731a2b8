package io.holdfast.processor;

import io.holdfast.api.Branch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.annotation.processing.Processor;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaCompiler.CompilationTask;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;

/** The compiler of the running JDK, with one file manager for all programs: most of a compilation is opening the JDK's own classes. */
final class Javac {

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    private static final StandardJavaFileManager FILES = filesWithStandIns();

    /** What the compiler has printed about a line; 0 without one. */
    record Finding(long line, String text) {}

    private Javac() {
    }

    /** Errors and warnings in the order of the compiler. */
    static List<Finding> check(Program program, Processor processor, String... options) {
        return compile(program.files(), List.of(processor), options);
    }

    static List<Finding> check(Program program, List<Processor> processors, String... options) {
        return compile(program.files(), processors, options);
    }

    private static List<Finding> compile(Map<String, String> sources, List<Processor> processors, String... options) {
        DiagnosticCollector<JavaFileObject> printed = new DiagnosticCollector<>();
        CompilationTask task = COMPILER.getTask(null, FILES, printed, List.of(options), null,
                sources.entrySet().stream().map(file -> new Source(file.getKey(), file.getValue())).toList());
        task.setProcessors(processors);
        task.call();
        List<Finding> findings = new ArrayList<>();
        for (Diagnostic<? extends JavaFileObject> one : printed.getDiagnostics()) {
            String text = one.getMessage(Locale.ROOT);
            switch (one.getKind()) {
                case ERROR -> findings.add(new Finding(Math.max(0, one.getLineNumber()), "error: " + text));
                case WARNING, MANDATORY_WARNING ->
                    findings.add(new Finding(Math.max(0, one.getLineNumber()), "warning: " + text));
                case NOTE, OTHER -> {
                }
            }
        }
        return findings;
    }

    /** Compiles a program without checks, and shows its classes, in the order of the source. */
    static void load(Program program, Consumer<Class<?>> use) throws IOException {
        Iterable<? extends Path> usual = FILES.getLocationAsPaths(StandardLocation.CLASS_OUTPUT);
        Path build = folder(Javac.class).resolveSibling("programs");
        Path output = Files.createTempDirectory(build, "loaded");
        try (URLClassLoader loader = new URLClassLoader(
                new URL[]{output.toUri().toURL(), build.resolve("stand-ins").toUri().toURL()},
                Branch.class.getClassLoader())) {
            FILES.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(output));
            List<Finding> errors = compile(program.files(), List.of(), "-proc:none", "-parameters");
            if (errors.stream().anyMatch(finding -> finding.text().startsWith("error"))) {
                throw new IllegalStateException(program + " does not compile: " + errors);
            }
            String source = String.join("\n", program.files().values());
            for (String name : classes(output).stream()
                    .sorted(Comparator
                            .comparing(name -> source.indexOf(" " + name.substring(name.lastIndexOf('.') + 1))))
                    .toList()) {
                use.accept(Class.forName(name, false, loader));
            }
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        } finally {
            FILES.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, (Collection<? extends Path>) usual);
        }
    }

    private static List<String> classes(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.map(file -> folder.relativize(file).toString()).filter(name -> name.endsWith(".class"))
                    .map(name -> name.replaceFirst("\\.class$", "").replace('/', '.')).toList();
        }
    }

    private static StandardJavaFileManager filesWithStandIns() {
        StandardJavaFileManager files = COMPILER.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8);
        try {
            Path build = folder(Javac.class).resolveSibling("programs");
            Path standIns = Files.createDirectories(build.resolve("stand-ins"));
            files.setLocationFromPaths(StandardLocation.CLASS_PATH,
                    List.of(standIns, folder(Branch.class), folder(NullMarked.class)));
            files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(standIns));
            DiagnosticCollector<JavaFileObject> printed = new DiagnosticCollector<>();
            if (!COMPILER.getTask(null, files, printed, List.of("--release", "17", "-proc:none"), null, standIns())
                    .call()) {
                throw new IllegalStateException("stand-ins do not compile: " + printed.getDiagnostics());
            }
            // Beside the class path, so that no program sees another one.
            files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT,
                    List.of(Files.createDirectories(build.resolve("out"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }

    private static List<JavaFileObject> standIns() {
        List<JavaFileObject> sources = new ArrayList<>();
        for (String line : Program.lines("stand-ins.txt")) {
            if (!line.isBlank()) {
                String type = line.substring(0, line.indexOf(' '));
                int dot = type.lastIndexOf('.');
                String declaration = line.substring(line.indexOf(' ') + 1)
                        .replaceFirst("^(?=@interface)",
                                "@java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) ")
                        .replaceFirst("(?<!\\S)(@interface|interface|enum|abstract class|class) ", "public $1 ");
                sources.add(new Source(type.substring(dot + 1) + ".java", "package " + type.substring(0, dot)
                        + "; import java.util.*; import java.util.concurrent.*; import java.util.function.*; "
                        + declaration));
            }
        }
        return sources;
    }

    private static Path folder(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final class Source extends SimpleJavaFileObject {

        private final String text;

        private Source(String name, String text) {
            super(URI.create("string:///" + name), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }
}
