package io.holdfast.cli.doctor;

import io.holdfast.admin.health.HealthReport;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.files.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code doctor} that write files. */
final class ReportFiles {

    @Option(names = "--prometheus", paramLabel = "FILE", converter = OutputFile.class, description = "Also writes metrics for node_exporter's textfile collector. Replaces the file atomically.")
    private @Nullable Path prometheus;

    @Option(names = "--bundle", paramLabel = "FILE", converter = NewFile.class, description = "Also writes a support bundle without secrets or payloads to this new ZIP file.")
    private @Nullable Path bundle;

    static class OutputFile implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            Path file = Path.of(text).toAbsolutePath();
            // Replacing a link such as /dev/stdout would destroy it.
            boolean isSpecial = Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                    && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
            if (isSpecial || !Files.isDirectory(file.resolveSibling("."))) {
                throw new TypeConversionException(
                        "cannot write '" + text + "'; allowed: a regular file in an existing directory");
            }
            return file;
        }
    }

    static final class NewFile extends OutputFile {
        @Override
        public Path convert(String text) {
            Path file = super.convert(text);
            if (Files.exists(file)) {
                throw new TypeConversionException("'" + text + "' exists; allowed: a new file");
            }
            return file;
        }
    }

    /** Returns false, with the cause on {@code err}, if a file cannot be written. */
    boolean write(HealthReport report, ServerClient client, PrintWriter err) throws InterruptedException {
        try {
            if (prometheus != null) {
                DurableFiles.replace(prometheus, ReportMetrics.text(report).getBytes(StandardCharsets.UTF_8));
            }
            if (bundle != null) {
                SupportBundle contents = new SupportBundle(report, client);
                DurableFiles.create(bundle, contents.zip());
                err.println("Wrote " + bundle + (contents.missing().isEmpty()
                        ? ""
                        : ". The server did not supply: " + String.join(", ", contents.missing())));
            }
            return true;
        } catch (IOException e) {
            err.println("cannot write the output file: " + e);
            return false;
        }
    }
}
