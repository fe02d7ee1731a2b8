package io.holdfast.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Enforces the dependency rule between the root folders, and compares the diagram in the architecture page with the code. It reads sources
 * instead of classes, because most examples are not part of the Maven build.
 */
class FolderLayoutTest {

    /** Main code may depend on its own folder and on earlier ones. */
    private static final List<String> LAYERS = List.of("api", "coordinator", "sdk", "migration", "tools", "examples",
            "tests");
    private static final int MAX_VISIBLE_FOLDERS = 11;

    private static final Pattern DECLARATION = Pattern
            .compile("(?m)^(?:package |option java_package = \")io\\.holdfast\\.(\\w+)");
    /** Matches comments and literals too, without the group, so that names inside them do not count. */
    private static final Pattern REFERENCE = Pattern.compile(
            "(?s)/\\*.*?\\*/|//[^\n]*|\"\"\".*?\"\"\"|'\\\\?.'|\"(?:[^\"\\\\]++|\\\\.)*+\"|\\bio\\.holdfast\\.(\\w+)");
    private static final Pattern FLOWCHART = Pattern.compile("(?s)```mermaid\n(?:flowchart|graph) \\w+\n(.*?)```");
    private static final Pattern BOX = Pattern.compile("(\\w+)\\[\"\\1/<br>(.*)\"]");
    private static final Pattern ARROWS = Pattern.compile("(\\w+) --> (.*)");

    @Test
    void rootHasAtMostElevenVisibleFolders() throws Exception {
        assertThat(Repository.trackedFiles().stream().filter(file -> file.contains("/") && !file.startsWith("."))
                .map(FolderLayoutTest::folderOf).distinct()).containsAll(LAYERS)
                .hasSizeLessThanOrEqualTo(MAX_VISIBLE_FOLDERS);
    }

    @Test
    void mainCodeDependsOnlyOnEarlierFoldersAsTheDiagramShows() throws Exception {
        assertThat(dependencies()).isNotEmpty().isEqualTo(drawn(ARROWS, " & "))
                .allSatisfy((folder, used) -> assertThat(used)
                        .as("folders that %s uses", folder).isSubsetOf(LAYERS.subList(0, LAYERS.indexOf(folder) + 1)));
    }

    @Test
    void diagramShowsEveryModuleInItsFolder() throws Exception {
        Map<String, Set<String>> modules = new TreeMap<>();
        for (String file : Repository.files()) {
            if (file.endsWith("/pom.xml")) {
                modules.computeIfAbsent(folderOf(file), folder -> new TreeSet<>())
                        .add(Path.of(file).getName(1).toString());
            }
        }
        assertThat(drawn(BOX, ",(?: |<br>)")).isEqualTo(modules);
    }

    private static Map<String, Set<String>> drawn(Pattern element, String separator) throws IOException {
        String page = Files.readString(Repository.ROOT.resolve("docs/internals/architecture.md"));
        List<String> charts = Stream.of(page.split("\n## ")).filter(section -> section.startsWith("Modules\n"))
                .flatMap(section -> FLOWCHART.matcher(section).results()).map(chart -> chart.group(1)).toList();
        assertThat(charts).as("flowcharts under ## Modules").hasSize(1);
        assertThat(charts.getFirst().lines().map(String::strip))
                .allMatch(BOX.asMatchPredicate().or(ARROWS.asMatchPredicate()), "a box or arrows");
        return element.matcher(charts.getFirst()).results()
                .collect(Collectors.toMap(line -> line.group(1), line -> Set.of(line.group(2).split(separator))));
    }

    /** For each folder, the other folders whose packages its main code uses. */
    private static Map<String, Set<String>> dependencies() throws IOException, InterruptedException {
        Map<String, String> folderByPackage = new TreeMap<>();
        Map<String, Set<String>> usedPackages = new TreeMap<>();
        for (String file : Repository.files()) {
            if (file.matches(".*/src/main/.*\\.(java|kt|proto)")) {
                String source = Files.readString(Repository.ROOT.resolve(file));
                String folder = folderOf(file);
                DECLARATION.matcher(source).results().forEach(declared -> assertThat(
                        folderByPackage.computeIfAbsent(declared.group(1), name -> folder))
                        .as("the folder that owns the package of %s", file).isEqualTo(folder));
                REFERENCE.matcher(source).results().filter(token -> token.group(1) != null).forEach(
                        used -> usedPackages.computeIfAbsent(folder, name -> new TreeSet<>()).add(used.group(1)));
            }
        }
        Map<String, Set<String>> dependencies = new TreeMap<>();
        usedPackages.forEach((folder, packages) -> packages.stream()
                .map(name -> folderByPackage.getOrDefault(name, "unknown package " + name))
                .filter(owner -> !owner.equals(folder))
                .forEach(owner -> dependencies.computeIfAbsent(folder, name -> new TreeSet<>()).add(owner)));
        return dependencies;
    }

    private static String folderOf(String file) {
        return file.substring(0, file.indexOf('/'));
    }
}
