package io.holdfast.api.internal.contract;

import java.util.Locale;

/** The errors of {@link ContractRules}: the problem, then the fix. The first three characters of a name are the code. */
public enum ContractMessage {

    C01("%s is not an interface. Move @Branch to an interface that %1$s implements"),
    C02("%s declares no operation to call. Annotate one method with @Try, or with @Action for a Saga"),
    C03("%s has more than one %s method. Declare one interface for each, or pass a list to a single method"),
    C04("%s has no method that confirms the reservation made by %s. Add: @Confirm void confirm(%s);"),
    C05("%s has no method that releases the reservation made by %s. Add: @Cancel void cancel(%s);"),
    C06("%s has no method that compensates %s. Add: @Compensate void undo(%s);"),
    C07("%s has both @Try and @Action, but a branch is either TCC or Saga. Split it into two interfaces"),
    C08("%s receives the %s of %s (%s). Declare it as: void %s(%s);"),
    C08_SEVERAL("%s receives the arguments of %s, so it needs the same parameter types and names in the same order."
            + " Declare it as: void %s(%s);"),
    C08_LIST(
            "%s receives the arguments of %s, which has several. For a batch, replace them with one record that has the"
                    + " same components. Otherwise declare it as: void %s(%s);"),
    C08_BATCH("%s is a batch action, so it needs one List parameter and no result. Declare it as:"
            + " void %1$s(List<Request> requests);"),
    C09("%s returns %s, but an action is complete when it returns. Return void, or the value itself"),
    C10("%s returns %s, but the reservation must be complete when the method returns. Return the value itself"),
    C10_SUSPEND("%s is a suspending function, but its work must be complete when it returns. Remove suspend"),
    C11("the parameters of %s are sent by name, but their names are missing from the class file. Compile the interface"
            + " with -parameters (Kotlin: -java-parameters)"),
    C12("%s throws %s, which cannot be sent to a remote caller. If it rejects the call, add it to rejectOn of @Branch;"
            + " otherwise wrap it in an unchecked exception"),
    C13("%s.%s is not annotated with @Try, @Confirm or @Cancel. Move it to another interface"),
    C13_SAGA("%s.%s is not annotated with @Action or @Compensate. Move it to another interface"),
    C14("%s is implemented in the branch interface. Move the implementation to the participant"),
    C15("%s has type parameters, but payloads are deserialized by their declared type. Use concrete types"),
    C16("branch name \"%s\" is invalid. Use at most 64 lowercase letters, digits, dots and hyphens, starting with a"
            + " letter"),
    C18("%s"),
    C19("%s returns %s, but the result is ignored. Return void, and throw an exception on failure"),
    C21("%s returns boolean, but false counts as success, so Cancel would release a reservation that was never made."
            + " Return void or the reservation, and throw RejectedException to reject the call"),
    C21_OPTIONAL(
            "%s returns an Optional, but an empty one counts as success, so Cancel would release a reservation that"
                    + " was never made. Return the value itself, and throw RejectedException to reject the call"),
    C21_RESULT("%s returns a Result or Try, so a failure would count as success. Return the value itself, and throw"
            + " RejectedException to reject the call"),
    C22("%s uses XA, so the database commits or rolls it back. Remove either %s or xa = true");

    private static final int CODE_CHARS = 3;

    private final String template;

    ContractMessage(String template) {
        this.template = template;
    }

    public String code() {
        return name().substring(0, CODE_CHARS);
    }

    String format(Object... arguments) {
        return "[holdfast " + code() + "] " + String.format(Locale.ROOT, template, arguments);
    }
}
