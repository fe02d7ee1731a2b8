package io.holdfast.processor;

import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.tools.Diagnostic.Kind;

/**
 * Everything that the checker says: what is wrong, and what to write instead. The first three characters of a name are the code.
 * <p>
 * An error is wrong under every setting. A warning is wrong in most programs, but a correct program can look the same.
 */
enum Message {

    C01(Kind.ERROR, "%s is no interface. Write: @Branch interface, and let %1$s implement it"),
    C02(Kind.ERROR, "%s has nothing to call. Mark one method @Try, or @Action for a Saga"),
    C03(Kind.ERROR, "%s has more than one %s. Make one interface for each, or let the one take a list"),
    C04(Kind.ERROR, "%s: nothing makes the hold of %s final. Add: @Confirm void confirm(%s);"),
    C05(Kind.ERROR, "%s: nothing releases the hold of %s. Add: @Cancel void cancel(%s);"),
    C06(Kind.ERROR, "%s: nothing takes back %s. Add: @Compensate void undo(%s);"),
    C07(Kind.ERROR, "%s has @Try and @Action: it is TCC or Saga. Make two interfaces"),
    C08(Kind.ERROR, "%s takes what %s %s: %s. Write: void %s(%s);"),
    C09(Kind.ERROR, "%s returns %s, which a Saga drops. Return void"),
    C10(Kind.ERROR, "%s returns %s: the hold has to be there when it returns. Return the value"),
    C11(Kind.ERROR, "%s takes %s values, a branch takes one. Put them into a record"),
    C12(Kind.ERROR, "%s throws %s, which does not travel. Say no with RejectedException"),
    C13(Kind.ERROR, "%s.%s is neither Try, Confirm nor Cancel. Move it to another interface"),
    C13_SAGA(Kind.ERROR, "%s.%s is neither Action nor Compensate. Move it to another interface"),
    C14(Kind.ERROR, "%s has a body here. Leave it to the participant"),
    C15(Kind.ERROR, "%s has type parameters, but payloads are read by their declared type. Name it"),
    C16(Kind.ERROR, "branch name \"%s\"; allowed: a-z 0-9 . - , beginning with a letter, at most 64"),
    C17(Kind.ERROR, "branch \"%s\" is also %s. Give one of them another name"),
    C18(Kind.ERROR, "%s"),
    C19(Kind.ERROR, "%s returns %s, which is lost. Return void; throw if it is not done"),
    C20(Kind.ERROR, "%s.%s is marked %s outside a branch. Put the mark into the interface with @Branch"),
    C21(Kind.ERROR, "%s returns boolean, and after a false its Cancel would release what was never held."
            + " Return void or the hold; say no with RejectedException"),
    C22(Kind.ERROR, "the database itself confirms and cancels %s. Remove %s, or (xa = true)"),

    D01(Kind.ERROR, "%s is of type %s; allowed: records, enums, text, numbers, dates, lists and maps of them"),
    D01_KOTLIN(Kind.ERROR,
            "%s is of type %s; allowed: records (in Kotlin: @JvmRecord data class), enums, text, numbers, dates,"
                    + " lists and maps of them"),
    D02(Kind.ERROR, "%s holds bytes, which would all go through the log. Pass a reference"),
    D03(Kind.ERROR, "%s has a %s of what? Write %s, for example"),
    D04(Kind.ERROR, "%s has a Map with %s keys, and JSON has text keys. Write Map<String, ...>"),
    D05(Kind.ERROR, "%s is an @Entity, which loads more when it is read. Copy what is needed into a record"),

    P01(Kind.ERROR, "%s does %s and %s. Make one class for each"),
    P02(Kind.ERROR, "%s is gone before its Confirm comes. Remove the scope"),
    P03(Kind.ERROR, "%s writes in a transaction without the fence. Write plain @Transactional, or none"),
    P03_FINAL(Kind.ERROR,
            "%s is final (a record is), so Spring cannot wrap it. Remove @Transactional, or write a class"),
    P04(Kind.ERROR, "%s is @Async: it would answer before it is done. Remove it"),
    P05(Kind.ERROR, "%s is part of its caller's transaction. Remove @GlobalTransaction"),
    P06(Kind.WARNING, "%s does nothing, so what Try holds stays held. Give it back"),
    P07(Kind.WARNING, "%s does the same as %s, word for word. It has to undo it"),
    P08(Kind.ERROR, "%s says no after the decision, and would be asked for ever. Check it in Try"),
    P09(Kind.WARNING, "%s swallows %s and would answer that it is done. Throw it on"),
    P10(Kind.WARNING, "%s takes a connection without the fence. Use JdbcTemplate, or Fence.joining(dataSource)"),
    P11(Kind.WARNING, "%s would answer while this still runs. Do it here"),
    P12(Kind.WARNING, "%s may be cut off half way, and its Cancel gives back what was never taken."
            + " Use hold, confirm and release of RedisFence"),

    T01(Kind.ERROR, "%s is declared here and done elsewhere. Put @GlobalTransaction on the method of the class"),
    T02(Kind.ERROR, "%s is private, so Spring cannot wrap it. Make it public"),
    T03(Kind.ERROR, "%s is static, so Spring cannot wrap it. Make it a method of a bean"),
    T04(Kind.ERROR, "%s is final, so Spring cannot wrap it. Remove final (a record is final too)"),
    T05(Kind.ERROR,
            "%s is also @Transactional: what it writes would stay when the rest is cancelled. Make that a branch"),
    T06(Kind.ERROR, "%s is also @Async: its outcome would be lost. Remove one of them"),
    T07(Kind.ERROR, "%s returns %s: it would be decided before that is done. Return the value"),
    T08(Kind.ERROR, "%s runs before Spring has wrapped it. Call it from an ApplicationRunner"),
    T09(Kind.ERROR, "%s"),
    T10(Kind.WARNING, "%s goes on after a failed Try, which cancels everything. Catch it where %1$s is called"),
    T10_BODY(Kind.WARNING,
            "the body goes on after a failed Try, which cancels everything. Look at the outcome instead"),
    T11(Kind.WARNING, "this call of %s goes past Spring and begins no transaction. Call it from another bean"),
    T12(Kind.ERROR,
            "the transaction does not follow to other threads. Use holdfast.tcc().and(...), or TransactionContext.propagating"),
    T13(Kind.WARNING, "%s writes here, and that stays when the rest is cancelled. Make it a branch"),
    T14(Kind.ERROR,
            "%s would hold again each time it is repeated. Put @Retryable on the method with @GlobalTransaction"),
    T15(Kind.WARNING,
            "a service called by this begins a transaction of its own, and keeps it when this one is cancelled."
                    + " Take the builder that Spring injects"),

    K01(Kind.ERROR, "%s is called by the coordinator, after the decision. Remove the call"),
    K02(Kind.ERROR, "this names no branch. Write the method of one, for example stock::reserve"),
    K03(Kind.ERROR, "%s is a Try, and a Saga runs actions. Use holdfast.tcc()"),
    K03_TCC(Kind.ERROR, "%s is an action, and a TCC runs Trys. Use holdfast.saga()"),
    K04(Kind.WARNING, "the outcome is dropped, and it may be cancelled. Add .get()"),
    K05(Kind.ERROR, "this is never run. Add .run()"),
    K05_MESSAGE(Kind.ERROR, "this is never sent. Add .send()");

    private static final int CODE_CHARS = 3;

    private final Kind kind;
    private final String text;

    Message(Kind kind, String text) {
        this.kind = kind;
        this.text = text;
    }

    String code() {
        return name().substring(0, CODE_CHARS);
    }

    Kind kind() {
        return kind;
    }

    /** As the compiler prints it. */
    String with(Object... words) {
        return "[holdfast " + code() + "] " + String.format(Locale.ROOT, text, words);
    }

    static Set<String> codes() {
        return Arrays.stream(values()).map(Message::code).collect(Collectors.toCollection(TreeSet::new));
    }
}
