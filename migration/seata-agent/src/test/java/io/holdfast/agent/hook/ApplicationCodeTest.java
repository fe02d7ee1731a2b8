package io.holdfast.agent.hook;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationCodeTest {

    @ParameterizedTest
    @CsvSource({"com.example.shop.Main, com.example.", "shop.Main, shop.", "Main, ''",
            "com.alibaba.shop.web.Main, com.alibaba.shop.", "cn.com.shop.Main, cn.com.shop."})
    void theRootPackageIdentifiesTheOwner(String className, String root) {
        assertThat(ApplicationCode.rootOf(className)).isEqualTo(root);
    }

    @ParameterizedTest
    @CsvSource({"file:/shop/classes/, true", "jar:nested:/shop.jar/!BOOT-INF/classes/!/, true",
            "file:/shop.jar!/BOOT-INF/lib/pool.jar!/, false", "file:/lib/pool.jar, false", "jrt:/java.sql, false"})
    void aLibraryIsNoClassDirectory(String location, boolean expected) {
        assertThat(ApplicationCode.isClassDirectory(location)).isEqualTo(expected);
    }

    @Test
    void theMainClassIsInTheCommandOrTheManifest(@TempDir Path directory) throws IOException {
        Path jar = directory.resolve("my shop.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Main-Class", "shop.Main");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        assertThat(ApplicationCode.mainClass(jar + " --debug", jar.toString())).contains("shop.Main");
        assertThat(ApplicationCode.mainClass("shop.Tool --debug", jar.toString())).contains("shop.Tool");
    }
}
