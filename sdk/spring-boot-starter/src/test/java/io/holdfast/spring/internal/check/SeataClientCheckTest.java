package io.holdfast.spring.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.context.support.GenericApplicationContext;

class SeataClientCheckTest {

    static class Scanner {}

    /** Seata's class of the old package extends the new one. */
    static final class CompatibleScanner extends Scanner {}

    @Test
    void activeClientCausesOneWarning() {
        assertThat(warningsWith(CompatibleScanner.class)).singleElement().asString().contains("do not join");
    }

    @Test
    void clientThatIsOnlyOnTheClassPathCausesNone() {
        assertThat(warningsWith(Object.class)).isEmpty();
    }

    private static List<String> warningsWith(Class<?> bean) {
        List<String> warnings = new ArrayList<>();
        List<String> scanners = List.of("absent.Scanner", Scanner.class.getName(), CompatibleScanner.class.getName());
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.registerBean(bean);
            context.registerBean(SeataClientCheck.class,
                    () -> new SeataClientCheck(context.getBeanFactory(), scanners, warnings::add));
            context.refresh();
        }
        return warnings;
    }
}
