package io.holdfast.spring.internal.analysis;

import org.jspecify.annotations.Nullable;

/** Tells where a coroutine runs from the values that its method has read before the call of the builder. For one method. */
public final class CoroutineBuilders {

    /** By name, because the class needs Kotlin. */
    public static final String ELEMENT = "io.holdfast.spring.TransactionElement";
    private static final String CONTEXT = "kotlin.coroutines.CoroutineContext";

    private @Nullable Handoff dispatcher;
    private boolean hasOtherScope;
    private boolean hasCallersContext;
    /** An element that selects no thread. */
    private boolean hasElement;
    /** The method combines contexts, and may keep the result in a variable. */
    private boolean hasSum;
    /** A coroutine keeps its own scope in an untyped field of its state. */
    private boolean hasReadState;

    /** Whether a value of this type may be an argument of a builder. */
    static boolean isArgument(String type) {
        return isDispatcher(type) || isScope(type);
    }

    private static boolean isDispatcher(String type) {
        return type.startsWith("kotlinx.coroutines.") && type.endsWith("CoroutineDispatcher");
    }

    private static boolean isScope(String type) {
        return type.equals("kotlinx.coroutines.GlobalScope") || type.equals("kotlinx.coroutines.CoroutineScope");
    }

    /** @param name of the field or method that provides the value */
    void onValue(String name, String type) {
        hasReadState = name.startsWith("L$");
        boolean isCallers = type.equals(ELEMENT) || name.equals("getContext") && type.equals(CONTEXT);
        hasCallersContext |= isCallers;
        hasSum |= type.equals(CONTEXT);
        hasElement |= isCallers || type.equals("kotlinx.coroutines.NonCancellable");
        if (dispatcher == null && (isDispatcher(type) || type.equals(CONTEXT) && name.matches("(access\\$)?get.*")
                && !isCallers)) {
            dispatcher = Handoff.COROUTINE_ON_OWN_DISPATCHER;
        }
        // A nested lambda keeps the scope of its own coroutine in such a field.
        hasOtherScope |= isScope(type) && !name.startsWith("$");
    }

    void onField(String name, String type) {
        onValue(name, type);
        if (dispatcher == null && type.equals(CONTEXT) && !name.startsWith("$")) {
            dispatcher = Handoff.COROUTINE_ON_OWN_DISPATCHER;
        }
    }

    /** Kotlin casts an object that implements a scope, such as {@code this}, before it passes it to a builder. */
    void onCast(String type) {
        hasOtherScope |= isScope(type) && !hasReadState;
    }

    /** For a function of the coroutine library; null unless it runs its lambda on another thread. */
    @Nullable
    Handoff onCall(String function) {
        switch (function) {
            case "getIO", "getDefault", "getUnconfined" -> dispatcher = Handoff.COROUTINE;
            case "getCoroutineContext" -> onValue("getContext", CONTEXT);
            case "CoroutineScope" -> hasOtherScope = true;
            case "withContext" -> {
                // The context may be a parameter or a variable.
                return built(dispatcher != null || hasElement ? dispatcher : Handoff.COROUTINE_ON_OWN_DISPATCHER);
            }
            case "runBlocking", "runBlockingK" -> {
                return built(
                        dispatcher == Handoff.COROUTINE && !hasSum ? Handoff.COROUTINE_WITHOUT_CONTEXT : dispatcher);
            }
            case "plus" -> hasSum = true;
            case "runInterruptible" -> {
                return built(dispatcher);
            }
            case "async", "launch", "future", "produce", "actor" -> {
                return built(!hasOtherScope
                        ? dispatcher
                        : hasCallersContext
                                ? Handoff.CARRYING_COROUTINE_IN_OTHER_SCOPE
                                : Handoff.COROUTINE_IN_OTHER_SCOPE);
            }
            case "mono", "flux", "publish", "asFlux", "asPublisher" -> {
                return built(hasCallersContext
                        ? Handoff.CARRYING_COROUTINE_IN_OTHER_SCOPE
                        : Handoff.COROUTINE_IN_OTHER_SCOPE);
            }
            default -> {
            }
        }
        return null;
    }

    private @Nullable Handoff built(@Nullable Handoff handoff) {
        dispatcher = null;
        hasOtherScope = false;
        hasCallersContext = false;
        hasElement = false;
        return handoff;
    }
}
