package io.holdfast.client.internal;

import io.holdfast.api.Branch;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import io.holdfast.client.internal.caller.ReturnedValues;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rules for contracts, for builds where the checker of the compiler did not run. It has the same codes and words. */
final class ContractRules {

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9.-]{0,63}");

    private final Class<?> type;
    private final String simpleName;

    ContractRules(Class<?> type, Branch mark) {
        this.type = type;
        this.simpleName = type.getSimpleName();
        require(type.isInterface(), "C01", simpleName + " is no interface. Write: @Branch interface, and let "
                + simpleName + " implement it");
        require(type.getTypeParameters().length == 0, "C15",
                simpleName + " has type parameters, but payloads are read by their declared type. Name it");
        require(NAME.matcher(mark.value()).matches(), "C16", "branch name \"" + mark.value()
                + "\"; allowed: a-z 0-9 . - , beginning with a letter, at most 64");
    }

    /** Each method has a mark, and takes at most one value. */
    void marked(Method method, @Nullable Operation operation) {
        require(operation != null, "C13", simpleName + "." + method.getName()
                + " is neither Try, Confirm nor Cancel. Move it to another interface");
        require(!ReturnedValues.isSuspending(method), "C10", method.getName()
                + " is a suspending function: its work has to be done when it returns. Remove suspend");
        require(!ReturnedValues.mayReturnFailure(method), "C21", method.getName() + " returns a Result or Try, and a"
                + " failure in it would count as success. Return the value; say no with RejectedException");
        require(method.getParameterCount() <= 1, "C11", method.getName() + " takes " + method.getParameterCount()
                + " values, a branch takes one. Put them into a record");
    }

    void refuseBody(Method operation) {
        throw problem("C14", operation.getName() + " has a body here. Leave it to the participant");
    }

    void single(Operation operation, @Nullable Method before) {
        require(before == null, "C03", simpleName + " has more than one @" + markOf(operation)
                + ". Make one interface for each, or let the one take a list");
    }

    void check(Map<Operation, Method> operations) {
        Method tryIt = operations.get(Operation.TRY);
        Method action = operations.get(Operation.ACTION);
        require(tryIt == null || action == null, "C07",
                simpleName + " has @Try and @Action: it is TCC or Saga. Make two interfaces");
        if (action != null) {
            require(operations.containsKey(Operation.COMPENSATE), "C06", simpleName + ": nothing takes back "
                    + action.getName() + ". Add: @Compensate void undo(" + shownInput(action) + ");");
            require(action.getReturnType() == void.class, "C09", action.getName() + " returns "
                    + shown(action.getGenericReturnType()) + ", which a Saga drops. Return void");
            return;
        }
        if (tryIt == null) {
            throw problem("C02",
                    simpleName + " has nothing to call. Mark one method @Try, or @Action for a Saga");
        }
        Method confirm = operations.get(Operation.CONFIRM);
        Method cancel = operations.get(Operation.CANCEL);
        if (tryIt.getAnnotation(Try.class).xa()) {
            require(confirm == null && cancel == null, "C22", "the database itself confirms and cancels "
                    + tryIt.getName() + ". Remove " + (confirm == null ? "@Cancel" : "@Confirm") + ", or (xa = true)");
            checkReturned(tryIt);
            return;
        }
        if (confirm == null) {
            throw problem("C04", simpleName + ": nothing makes the hold of " + tryIt.getName()
                    + " final. Add: @Confirm void confirm(" + shownHold(tryIt) + ");");
        }
        if (cancel == null) {
            throw problem("C05", simpleName + ": nothing releases the hold of " + tryIt.getName()
                    + ". Add: @Cancel void cancel(" + shownInput(tryIt) + ");");
        }
        checkPayloads(tryIt, confirm, cancel);
    }

    private void checkReturned(Method tryIt) {
        Class<?> returned = tryIt.getReturnType();
        require(returned != boolean.class && returned != Boolean.class, "C21", tryIt.getName()
                + " returns boolean, and after a false its Cancel would release what was never held. Return void or the"
                + " hold; say no with RejectedException");
    }

    private void checkPayloads(Method tryIt, Method confirm, Method cancel) {
        checkReturned(tryIt);
        boolean returnsHold = tryIt.getReturnType() != void.class;
        Type wanted = returnsHold ? tryIt.getGenericReturnType() : input(tryIt);
        require(sameOrNone(input(confirm), wanted), "C08", "@Confirm takes what " + tryIt.getName()
                + (returnsHold ? " returns: " : " takes: ") + shown(wanted) + ". Write: void " + confirm.getName() + "("
                + shown(wanted) + " value);");
        require(sameOrNone(input(cancel), input(tryIt)), "C08", "@Cancel takes what " + tryIt.getName()
                + " takes, because it may never have answered: " + shown(input(tryIt)) + ". Write: void "
                + cancel.getName() + "(" + shown(input(tryIt)) + " value);");
        for (Method method : new Method[]{confirm, cancel}) {
            require(method.getReturnType() == void.class, "C19", method.getName() + " returns "
                    + shown(method.getGenericReturnType()) + ", which is lost. Return void; throw if it is not done");
        }
    }

    private static boolean sameOrNone(@Nullable Type taken, @Nullable Type given) {
        return taken == null || given != null && withoutWildcards(taken).equals(withoutWildcards(given));
    }

    /** Kotlin adds wildcards to the types of parameters, and not to those of results. */
    private static String withoutWildcards(Type type) {
        return type.getTypeName().replace("? extends ", "");
    }

    private static @Nullable Type input(Method method) {
        return method.getParameterCount() == 0 ? null : method.getGenericParameterTypes()[0];
    }

    private static String shownInput(Method method) {
        Type input = input(method);
        return input == null ? "" : shown(input) + " asked";
    }

    private static String shownHold(Method tryIt) {
        return tryIt.getReturnType() == void.class
                ? shownInput(tryIt).replace(" asked", " held")
                : shown(tryIt.getGenericReturnType()) + " held";
    }

    private static String shown(@Nullable Type type) {
        return type == null ? "nothing" : type.getTypeName().replaceAll("(\\w+\\.)+(?=[A-Z])", "").replace('$', '.');
    }

    private static String markOf(Operation operation) {
        String name = operation.wireName();
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    private void require(boolean holds, String code, String message) {
        if (!holds) {
            throw problem(code, message);
        }
    }

    private IllegalArgumentException problem(String code, String message) {
        return new IllegalArgumentException("[holdfast " + code + "] " + message + " (" + type.getName() + ")");
    }
}
