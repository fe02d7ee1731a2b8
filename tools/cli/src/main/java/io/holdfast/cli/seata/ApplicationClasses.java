package io.holdfast.cli.seata;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/** The class files of one application. None is loaded or run. */
final class ApplicationClasses {

    /** The client contains an action of its own, which an application cannot change. */
    private static final String CLIENT_ACTIONS = "org/apache/seata/integration/rocketmq/";
    private static final int MAX_MEBIBYTES = 1_024;

    private final Map<String, ClassModel> byDescriptor = new TreeMap<>();
    private final Set<ClassModel> ofLibraries = new HashSet<>();
    private int remainingBytes = MAX_MEBIBYTES << 20;

    /** Adds a directory, or an archive with the JAR files in it. As on a class path, the first class of a name counts. */
    void add(Path path) throws IOException {
        if (!Files.exists(path)) {
            throw new IOException("no such file");
        }
        if (Files.isDirectory(path)) {
            try (Stream<Path> files = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    try (InputStream content = Files.newInputStream(file)) {
                        addEntry(file.toString(), content);
                    }
                }
            }
            return;
        }
        try (ZipFile archive = new ZipFile(path.toFile())) {
            for (ZipEntry entry : archive.stream().toList()) {
                try (InputStream content = archive.getInputStream(entry)) {
                    addEntry(entry.getName(), content);
                }
            }
        }
    }

    private void addEntry(String name, InputStream content) throws IOException {
        if (!name.endsWith(".jar")) {
            addIfClass(name, content);
            return;
        }
        try (ZipInputStream library = new ZipInputStream(content)) {
            for (ZipEntry entry = library.getNextEntry(); entry != null; entry = library.getNextEntry()) {
                addIfClass(entry.getName(), library).ifPresent(ofLibraries::add);
            }
        }
    }

    private Optional<ClassModel> addIfClass(String name, InputStream content) throws IOException {
        if (!name.endsWith(".class") || name.contains("META-INF/versions/") || name.contains(CLIENT_ACTIONS)) {
            return Optional.empty();
        }
        byte[] bytes = content.readNBytes(remainingBytes);
        remainingBytes -= bytes.length;
        if (remainingBytes == 0) {
            throw new IOException("the classes exceed " + MAX_MEBIBYTES + " MiB");
        }
        try {
            ClassModel type = ClassFile.of().parse(bytes);
            byDescriptor.putIfAbsent(descriptorOf(type.thisClass()), type);
            return Optional.of(type);
        } catch (IllegalArgumentException e) {
            throw new IOException(name + ": " + e.getMessage(), e);
        }
    }

    Collection<ClassModel> all() {
        return byDescriptor.values();
    }

    Optional<ClassModel> find(String descriptor) {
        return Optional.ofNullable(byDescriptor.get(descriptor));
    }

    /** The type and its known supertypes. */
    Set<ClassModel> hierarchyOf(ClassModel type) {
        Set<ClassModel> found = new LinkedHashSet<>();
        collect(type, found);
        return found;
    }

    Stream<String> missingSupertypesOf(ClassModel type) {
        return hierarchyOf(type).stream().flatMap(ApplicationClasses::parentsOf)
                .filter(parent -> find(descriptorOf(parent)).isEmpty())
                .map(parent -> parent.asInternalName().replace('/', '.')).distinct();
    }

    /** Whether it comes from a JAR file within an archive or a directory. */
    boolean isOfLibrary(ClassModel type) {
        return ofLibraries.contains(type);
    }

    private static Stream<ClassEntry> parentsOf(ClassModel type) {
        return Stream.concat(type.superclass().stream(), type.interfaces().stream());
    }

    private void collect(ClassModel type, Set<ClassModel> found) {
        if (found.add(type)) {
            parentsOf(type).forEach(parent -> find(descriptorOf(parent)).ifPresent(known -> collect(known, found)));
        }
    }

    private static String descriptorOf(ClassEntry type) {
        return "L" + type.asInternalName() + ";";
    }
}
