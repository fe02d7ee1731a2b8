package io.holdfast.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Enforces the dependency rule between the root folders, and compares the architecture page with the code. It reads sources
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
    private static final Pattern SUBGRAPH = Pattern.compile("(?s) *subgraph coordinator [^\n]*\n(.*?) *end\n");
    private static final Pattern CODE_NAME = Pattern.compile("`([A-Z][a-z]\\w*)(?:\\.(\\w+))?`");
    private static final String COORDINATOR = "coordinator/";
    private static final Pattern ARROWS = Pattern.compile("(\\w+) --> (.*)");

    @Test
    void rootHasAtMostElevenVisibleFolders() throws Exception {
        assertThat(Repository.trackedFiles().stream().filter(file -> file.contains("/") && !file.startsWith("."))
                .map(FolderLayoutTest::folderOf).distinct()).containsAll(LAYERS)
                .hasSizeLessThanOrEqualTo(MAX_VISIBLE_FOLDERS);
    }

    @Test
    void mainCodeDependsOnlyOnEarlierFoldersAsTheDiagramShows() throws Exception {
        assertThat(dependencies(FolderLayoutTest::folderOf)).isNotEmpty()
                .isEqualTo(drawn(folderChart(), ARROWS, " & "))
                .allSatisfy((folder, used) -> assertThat(used)
                        .as("folders that %s uses", folder).isSubsetOf(LAYERS.subList(0, LAYERS.indexOf(folder) + 1)));
    }

    @Test
    void modulesOfTheCoordinatorReachWhatTheDiagramShows() throws Exception {
        Map<String, Set<String>> used = new TreeMap<>();
        dependencies(file -> file.startsWith(COORDINATOR) ? moduleOf(file) : "").forEach((module, targets) -> {
            targets.remove("");
            if (!module.isEmpty() && !targets.isEmpty()) {
                used.put(module, targets);
            }
        });
        assertThat(reachable(used)).isNotEmpty().isEqualTo(reachable(drawn(coordinatorChart(), ARROWS, " & ")));
    }

    @Test
    void diagramShowsEveryModuleInItsFolder() throws Exception {
        Map<String, Set<String>> modules = new TreeMap<>();
        for (String file : Repository.files()) {
            if (file.endsWith("/pom.xml")) {
                modules.computeIfAbsent(folderOf(file), folder -> new TreeSet<>()).add(moduleOf(file));
            }
        }
        Map<String, Set<String>> drawn = new TreeMap<>(drawn(folderChart(), BOX, ",(?: |<br>)"));
        drawn.put("coordinator", Set.copyOf(List.of(coordinatorChart().strip().split("\\W+"))));
        assertThat(drawn).isEqualTo(modules);
    }

    @Test
    void pageNamesOnlyClassesAndMembersThatExist() throws Exception {
        List<String> files = Repository.files();
        for (MatchResult name : CODE_NAME.matcher(page()).results().toList()) {
            assertThat(files).as(name.group()).anyMatch(file -> file.endsWith("/" + name.group(1) + ".java")
                    && (name.group(2) == null || declares(file, name.group(2))));
        }
    }

    private static boolean declares(String file, String member) {
        try {
            return Files.readString(Repository.ROOT.resolve(file)).contains(" " + member + "(");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String page() throws IOException {
        return Files.readString(Repository.ROOT.resolve("docs/internals/architecture.md"));
    }

    private static String chart() throws IOException {
        List<String> charts = FLOWCHART.matcher(page()).results().map(chart -> chart.group(1)).toList();
        assertThat(charts).as("flowcharts").hasSize(1);
        return charts.getFirst();
    }

    private static String folderChart() throws IOException {
        return SUBGRAPH.matcher(chart()).replaceFirst("");
    }

    private static String coordinatorChart() throws IOException {
        return SUBGRAPH.matcher(chart()).results().findFirst().orElseThrow().group(1);
    }

    private static Map<String, Set<String>> drawn(String chart, Pattern element, String separator) {
        assertThat(chart.lines().map(String::strip))
                .allMatch(BOX.asMatchPredicate().or(ARROWS.asMatchPredicate()), "a box or arrows");
        return element.matcher(chart).results()
                .collect(Collectors.toMap(line -> line.group(1), line -> Set.of(line.group(2).split(separator))));
    }

    private static Map<String, Set<String>> reachable(Map<String, Set<String>> arrows) {
        Map<String, Set<String>> reachable = new TreeMap<>();
        arrows.forEach((start, targets) -> {
            Set<String> reached = new TreeSet<>();
            for (Deque<String> next = new ArrayDeque<>(targets); !next.isEmpty();) {
                String target = next.pop();
                if (reached.add(target)) {
                    next.addAll(arrows.getOrDefault(target, Set.of()));
                }
            }
            reachable.put(start, reached);
        });
        return reachable;
    }

    /** For each part of the repository, the other parts whose packages its main code uses. */
    private static Map<String, Set<String>> dependencies(UnaryOperator<String> partOf)
            throws IOException, InterruptedException {
        Map<String, String> folderByPackage = new TreeMap<>();
        Map<String, Set<String>> usedPackages = new TreeMap<>();
        for (String file : Repository.files()) {
            if (file.matches(".*/src/main/.*\\.(java|kt|proto)")) {
                String source = Files.readString(Repository.ROOT.resolve(file));
                String folder = partOf.apply(file);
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

    private static String moduleOf(String file) {
        return Path.of(file).getName(1).toString();
    }

    private static String folderOf(String file) {
        return file.substring(0, file.indexOf('/'));
    }
}
