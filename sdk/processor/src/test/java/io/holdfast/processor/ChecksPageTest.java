package io.holdfast.processor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/checks.md equal to the programs that are tested. Run with {@code -Dholdfast.regenerate=true} to write it anew. */
class ChecksPageTest {

    private static final String ABOUT = """
            # Checks at compile time

            `javac` finds mistakes in the use of Holdfast and says what to write instead, at the line of the mistake:

            ```
            Stock.java:5: error: [holdfast C05] Stock: nothing releases the hold of reserve. Add: @Cancel void cancel(String asked);
            ```

            An error is wrong under every setting. A warning, marked *(w)* below, may be intended. What depends on settings is checked
            when the application starts.

            ## Switch it on

            The checker is an annotation processor. It writes no code and needs no other library. It lists the methods that suppress T13 in
            `META-INF/holdfast`, because Spring applications also [refuse such writes](../guides/spring.md#callers) at run time.

            | build | add |
            |---|---|
            | Maven | the dependency `io.holdfast:holdfast-processor` with `<optional>true</optional>`, and on JDK 23 or later the property `<maven.compiler.proc>full</maven.compiler.proc>` |
            | Maven with `annotationProcessorPaths` (Lombok, MapStruct) | `holdfast-processor` to that list |
            | Gradle | `annotationProcessor("io.holdfast:holdfast-processor:VERSION")` |

            With other compilers, such as that of Eclipse, it checks declarations only: C, D, P01 to P05 and T01 to T09. A Spring Boot
            application checks these again when it starts, in case the compiler did not. It also reads the class files for P03, P10, T11, T12, T13,
            T15 and K05, and for P13: an operation that reads and writes [under a lock](../start/spring-boot.md#rules) outside the database.

            ## Switch it off

            | for | write |
            |---|---|
            | one class, method or variable | `@SuppressWarnings("holdfast:T13")` |
            | some codes | the compiler option `-Aholdfast.checks=T13,K04` |
            | everything | the compiler option `-Aholdfast.checks=off` |
            | the checks when a Spring Boot application starts | the property `holdfast.checks=T05`, or `off` |
            """;

    private enum Group {
        C("Contracts", "`Depot` and `Stock` are interfaces with `@Branch`."),
        D("Payloads", "A payload is what the methods of a contract take and return, with all that is inside."),
        P("Participants",
                "`Warehouse` implements `Stock`, which has `reserve`, `sell` and `release` as Try, Confirm and Cancel."),
        T("Transactions", "`order` of `Orders` has `@GlobalTransaction`."),
        K("Callers", "`stock` and `holdfast` are injected.");

        private final String title;
        private final String about;

        Group(String title, String about) {
            this.title = title;
            this.about = about;
        }
    }

    @Test
    void pageEqualsThePrograms() throws IOException {
        Path page = Path.of(System.getProperty("holdfast.root", "../.."), "docs/reference/checks.md");
        String expected = page();
        if (Boolean.getBoolean("holdfast.regenerate")) {
            Files.writeString(page, expected);
        }
        assertThat(page).content().isEqualTo(expected);
    }

    private static String page() {
        StringBuilder page = new StringBuilder(ABOUT);
        List<Program> wrong = Program.wrong().stream().filter(Program::isOnPage).toList();
        for (Group group : Group.values()) {
            page.append("\n## ").append(group.title).append("\n\n").append(group.about)
                    .append("\n\n| code | wrong program | message |\n|---|---|---|\n");
            for (Program program : wrong) {
                if (program.code().startsWith(group.name())) {
                    String[] kindAndText = program.message().split(": ", 2);
                    page.append("| ").append(program.code()).append(kindAndText[0].equals("warning") ? " *(w)*" : "")
                            .append(" | ").append(program.description()).append(" | ")
                            .append(kindAndText[1].replace("<", "&lt;")).append(" |\n");
                }
            }
        }
        page.append("\n## Correct, though it may look wrong\n\nThe checker says nothing about these:\n\n");
        Program.correct().stream().filter(Program::isOnPage)
                .forEach(program -> page.append("- ").append(program.title()).append('\n'));
        return page.toString();
    }
}
