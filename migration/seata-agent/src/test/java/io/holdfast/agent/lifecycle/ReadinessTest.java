package io.holdfast.agent.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.agent.hook.Completion;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReadinessTest {

    private final Readiness readiness = new Readiness();
    private final Startup startup = new Startup(readiness);

    private void start(String context) throws Exception {
        Completion refreshed = startup.enterRefresh(context);
        startup.noteUseOfSeata();
        startup.enterRefresh("child").run();
        assertThat(readiness.tryEnter("early")).isFalse();
        refreshed.run();
    }

    @Test
    void onlyTheStartingThreadCompletesItsBranches() {
        startup.enterRefresh("shop");
        startup.noteUseOfSeata();

        startup.noteBranch("runner");
        new Startup(readiness).noteBranch("request");

        assertThat(readiness.tryEnter("runner")).isTrue();
        assertThat(readiness.tryEnter("request")).isFalse();
    }

    @Test
    void contextWithoutSeataHasNoEffect() {
        startup.enterRefresh("feign");
        assertThat(readiness.tryEnter("first")).isTrue();
        assertThat(readiness.drain("feign", Duration.ZERO)).isEmpty();
        readiness.closed("feign");
        assertThat(readiness.tryEnter("second")).isTrue();
    }

    @Test
    void closedApplicationAdmitsNothingUntilItHasRestarted() throws Exception {
        start("old");
        assertThat(readiness.tryEnter("slow")).isTrue();
        assertThat(readiness.drain("old", Duration.ZERO)).containsExactly("slow");
        assertThat(readiness.tryEnter("late")).isFalse();
        readiness.closed("old");
        assertThat(readiness.tryEnter("late")).isFalse();

        start("new");
        assertThat(readiness.tryEnter("late")).isTrue();
    }
}
