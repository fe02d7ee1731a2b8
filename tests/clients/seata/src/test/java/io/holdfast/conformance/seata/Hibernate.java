package io.holdfast.conformance.seata;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The major versions of Hibernate. The later ones replace that of the driver, together with its Spring. */
enum Hibernate {
    V5, V6, V7;

    /** The JVM option for an {@link Application}. */
    String classPathOption() throws IOException, InterruptedException {
        return "--class-path=" + classPath();
    }

    String classPath() throws IOException, InterruptedException {
        String driver = ClientVersion.SELECTED.classPath() + File.pathSeparator + Workspace.DRIVER;
        return switch (this) {
            case V5 -> driver;
            case V6 -> upgrade(driver, "6.6.53.Final", "6.2.19");
            case V7 -> upgrade(driver, "7.4.18.Final", "7.0.12");
        };
    }

    private static String upgrade(String driver, String version, String spring)
            throws IOException, InterruptedException {
        ClientVersion client = ClientVersion.SELECTED;
        Path directory = Files
                .createDirectories(Workspace.BUILD.resolve("hibernate-" + version).resolve(client.number()));
        String libraries = Libraries.resolve("jakarta.xml", directory.resolveSibling("classpath.txt"),
                "-Dhibernate.version=" + version, "-Dspring.version=" + spring) + File.pathSeparator
                + Stream.of(driver.split(File.pathSeparator, -1))
                        .filter(entry -> !new File(entry).getName().matches("(hibernate|spring)-.*"))
                        .collect(Collectors.joining(File.pathSeparator));
        return client.compile(directory, libraries, "{Mappings,Entities}.java",
                source -> source.replace("javax.persistence", "jakarta.persistence").replace("ehcache", "jcache"))
                + File.pathSeparator + libraries;
    }
}
