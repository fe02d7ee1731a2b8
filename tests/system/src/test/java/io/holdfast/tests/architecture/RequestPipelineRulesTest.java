package io.holdfast.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import io.holdfast.ingress.http.RequestPipeline;
import java.util.Set;

/** A decorator that is registered directly with Armeria would not apply to the fast path. */
@ArchTag("alone")
@AnalyzeClasses(packages = Production.ROOT, importOptions = Production.class)
class RequestPipelineRulesTest {

    @ArchTest
    static void onlyThePipelineRegistersServerDecorators(JavaClasses classes) {
        assertThat(classes.stream().filter(type -> Set.of("ingress", "dtm", "node").contains(Production.moduleOf(type)))
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> call.getTargetOwner().getPackageName().equals("com.linecorp.armeria.server")
                        && call.getName().matches("decorator.*|routeDecorator"))
                .map(call -> call.getOriginOwner().getName())).containsOnly(RequestPipeline.class.getName());
    }
}
