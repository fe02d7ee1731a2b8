package io.holdfast.tests.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.holdfast.engine.Log;
import io.holdfast.engine.Participants;
import io.holdfast.engine.Store;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Dependencies point one way: api, core, engine, the roles of the server, and nothing uses what stands at the edge. */
@ArchTag("alone")
@AnalyzeClasses(packages = Production.ROOT, importOptions = Production.class)
class ModuleRulesTest {

    /** Without it every other rule could pass because nothing was looked at. */
    @ArchTest
    static void everyModuleIsLookedAtAndNoOtherExists(JavaClasses classes) {
        Set<String> seen = classes.stream().map(Production::moduleOf).collect(Collectors.toCollection(TreeSet::new));
        assertThat(seen).containsExactlyInAnyOrderElementsOf(Production.MODULES.keySet());
    }

    @ArchTest
    static void modulesUseOnlyWhatTheyMay(JavaClasses classes) {
        Production.MODULES.forEach((module, allowed) -> {
            Set<String> forbidden = new TreeSet<>(Production.MODULES.keySet());
            forbidden.removeAll(allowed);
            forbidden.remove(module);
            noClasses().that().resideInAPackage(Production.packagesOf(module)).should().dependOnClassesThat()
                    .resideInAnyPackage(forbidden.stream().map(Production::packagesOf).toArray(String[]::new))
                    .because("the arrows of docs/internals/architecture.md point one way").allowEmptyShould(true)
                    .check(classes);
        });
    }

    @ArchTest
    static final ArchRule packagesFormNoCycles = slices().matching(Production.ROOT + ".(**)").should().beFreeOfCycles()
            // The dispatcher uses the ports of the engine, which stand beside the engine that creates it.
            .ignoreDependency(resideInAPackage(Production.ROOT + ".engine.dispatch"),
                    resideInAPackage(Production.ROOT + ".engine"))
            // The dtm client throws the public exception of the engines that use it.
            .ignoreDependency(resideInAPackage(Production.ROOT + ".router.internal.dtm"),
                    resideInAPackage(Production.ROOT + ".router.engine"))
            // These implementations use types of the API package that creates them.
            .ignoreDependency(resideInAPackage(Production.ROOT + ".check.internal"),
                    resideInAPackage(Production.ROOT + ".check"));

    /** A user's service has both on its class path and must inherit nothing from them. */
    @ArchTest
    static final ArchRule apiAndFenceBringNothingIntoAService = classes().that()
            .resideInAnyPackage(Production.packagesOf("api"), Production.packagesOf("fence")).should()
            .onlyDependOnClassesThat().resideInAnyPackage("java..", "javax.sql..", "javax.crypto..", "org.jspecify..",
                    Production.packagesOf("api"), Production.packagesOf("fence"));

    @ArchTest
    static final ArchRule portsAreImplementedOutsideTheEngine = classes().that().implement(Log.class).or()
            .implement(Store.class).or().implement(Participants.class).should()
            .resideOutsideOfPackage(Production.packagesOf("engine"))
            .allowEmptyShould(true);
}
