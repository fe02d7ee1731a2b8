package io.holdfast.tests.architecture;

import static io.holdfast.tests.architecture.Repository.ROOT;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the references between the documentation and the rest of the repository. */
class DocumentLinksTest {

    private static final Pattern MEMBER = Pattern.compile("`([A-Z]\\w+)\\.([a-z]\\w*)(?=[`(])");
    private static final Pattern DOCS_PATH = Pattern.compile("\\bdocs/[\\w/-]+\\.md(?:#[\\w-]+)?");

    @Test
    void relativeLinksResolve() throws Exception {
        List<String> checked = new ArrayList<>();
        List<String> broken = new ArrayList<>();
        for (String page : Repository.filesEndingWith(".md")) {
            for (String link : new Markdown(Repository.read(page)).relativeLinks()) {
                checked.add(link);
                if (!resolves(page, link)) {
                    broken.add(page + " -> " + link);
                }
            }
        }
        assertThat(checked).contains("backup.md#after-a-restore");
        assertThat(broken).isEmpty();
    }

    @Test
    void pagesNamedInMainSourcesAndDeploymentFilesExist() throws Exception {
        List<String> checked = new ArrayList<>();
        List<String> broken = new ArrayList<>();
        for (String file : Repository.files()) {
            if (file.contains("/src/main/") || file.startsWith("ops/")) {
                Matcher paths = DOCS_PATH.matcher(Repository.read(file));
                while (paths.find()) {
                    checked.add(paths.group());
                    if (!resolves("README.md", paths.group())) {
                        broken.add(file + " -> " + paths.group());
                    }
                }
            }
        }
        assertThat(checked).anyMatch(path -> path.startsWith("docs/on-call.md#"));
        assertThat(broken).isEmpty();
    }

    @Test
    void indexListsEveryDecisionRecord() throws Exception {
        List<String> records = Repository.files().stream().filter(file -> file.startsWith("docs/internals/adr/0"))
                .map(DocumentLinksTest::fileName).toList();
        assertThat(records).isNotEmpty()
                .isSubsetOf(new Markdown(Repository.read("docs/internals/adr/README.md")).relativeLinks());
    }

    @Test
    void missingFilesAndAnchorsAreDetected() throws IOException {
        String page = "docs/operations/backup.md";
        assertThat(resolves(page, "#restore")).isTrue();
        assertThat(resolves(page, "#missing")).isFalse();
        assertThat(resolves(page, "server.md#restore")).isFalse();
        assertThat(resolves(page, "missing.md")).isFalse();
    }

    @Test
    void anchorsIgnorePunctuationAndCodeBlocksAndNumberDuplicates() {
        Markdown page = new Markdown("""
                # G1: dtm's `wait_result`
                ```sh
                # a comment
                ```
                ## Limits
                ## [Limits](limits.md)
                """);
        assertThat(page.anchors()).containsExactly("g1-dtms-wait_result", "limits", "limits-1");
    }

    @Test
    void membersNamedInDocumentsExist() throws Exception {
        Map<String, List<String>> sourcesByName = Repository.filesEndingWith(".java").stream()
                .collect(groupingBy(DocumentLinksTest::fileName));
        List<String> checked = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (String page : Repository.filesEndingWith(".md")) {
            Matcher members = MEMBER.matcher(Repository.read(page));
            while (members.find()) {
                List<String> sources = sourcesByName.getOrDefault(members.group(1) + ".java", List.of());
                // The dtm reference names classes of dtm's client, which also has a Saga.
                if (!sources.isEmpty() && !page.endsWith("/dtm.md")) {
                    checked.add(members.group(1));
                    if (!anyContains(sources, members.group(2))) {
                        unknown.add(page + " names " + members.group());
                    }
                }
            }
        }
        assertThat(checked).contains("RaftLog");
        assertThat(unknown).isEmpty();
    }

    private static boolean resolves(String page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? ROOT.resolve(page) : ROOT.resolve(page).resolveSibling(parts[0]);
        if (!Files.exists(target)) {
            return false;
        }
        return parts.length == 1 || !target.toString().endsWith(".md")
                || new Markdown(Files.readString(target)).anchors().contains(parts[1]);
    }

    private static boolean anyContains(List<String> files, String text) throws IOException {
        for (String file : files) {
            if (Repository.read(file).contains(text)) {
                return true;
            }
        }
        return false;
    }

    private static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
