package driver;

import org.springframework.context.ApplicationContext;

/** Vetoes the current transaction as a check of the agent does, and discards the exception. */
final class Vetoes {

    private Vetoes() {
    }

    static Object cast(ApplicationContext beans, String... reason) throws ReflectiveOperationException {
        return Class.forName("io.holdfast.agent.protocol.Veto").getMethod("refuse", String.class).invoke(null,
                reason[0]);
    }

    /** Takes the name of a waiver, and its new value. */
    static void waive(ApplicationContext beans, String... arguments) {
        System.setProperty("holdfast.agent." + arguments[0], arguments[1]);
    }
}
