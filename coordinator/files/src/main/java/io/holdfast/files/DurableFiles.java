package io.holdfast.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changes to files and directories that survive a crash of the machine once they have returned. */
public final class DurableFiles {

    /** Suffix of a temporary file that will replace the one without it. */
    public static final String NEXT = ".next";

    private DurableFiles() {
    }

    /**
     * Replaces a small file atomically, so that it has either the old or the new content; creates it if there is none.
     */
    public static void replace(Path file, byte[] content) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + NEXT);
        write(next, content, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
        move(next, file);
    }

    /** Creates a small file that does not exist. */
    public static void create(Path file, byte[] content) throws IOException {
        write(file, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        syncDirectory(file.resolveSibling("."));
    }

    private static void write(Path file, byte[] content, OpenOption... options) throws IOException {
        try (FileChannel channel = FileChannel.open(file, options)) {
            ByteBuffer left = ByteBuffer.wrap(content);
            while (left.hasRemaining()) {
                channel.write(left);
            }
            channel.force(true);
        }
    }

    /** Renames a file or directory within its directory, atomically; an existing file with the new name is replaced. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(to.resolveSibling("."));
    }

    /** Creates a directory and its missing parents. */
    public static void createDirectories(Path directory) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        @Nullable
        Path path = directory.toAbsolutePath();
        while (path != null && !Files.exists(path)) {
            missing.push(path);
            path = path.getParent();
        }
        Files.createDirectories(directory);
        for (Path created : missing) {
            syncDirectory(created.resolveSibling("."));
        }
    }

    /** Makes files durable that were created, renamed or deleted in a directory. */
    public static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** As {@link #syncDirectory}, for a directory and all directories below it. */
    public static void syncDirectories(Path root) throws IOException {
        List<Path> directories;
        try (Stream<Path> all = Files.walk(root)) {
            directories = all.filter(Files::isDirectory).toList();
        }
        for (Path each : directories) {
            syncDirectory(each);
        }
    }

    /** Deletes a directory with its contents, if it exists. Durable only after a sync of the directory above. */
    public static void deleteAll(Path root) throws IOException {
        if (Files.exists(root)) {
            List<Path> deepestFirst;
            try (Stream<Path> files = Files.walk(root)) {
                deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            }
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        }
    }
}
