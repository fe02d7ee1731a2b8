package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Choice;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.LinkProvider;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.Preparation;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.Registration;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.client.internal.link.TransactionStatus;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server, the embedded coordinator and the test coordinator give the same result for the same request. */
class LinkContractIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int MIB = 1 << 20;
    private static final int MAX_RESULT = 64 << 10;
    private static final String OK = "ok";
    private static final String INVALID = "invalid";
    private static final String TOO_LARGE = "too_large";
    private static final String NOT_FOUND = "not_found";
    private static final String STOCK = "branch:stock";
    private static final String CHECK = "branch:holdfast-commit@a";
    private static final AtomicInteger GIDS = new AtomicInteger();
    /** The link to the server comes first. */
    private static final List<Link> LINKS = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static ServerProcess server;

    private record Case(String name, String expected, BiFunction<Link, String, Object> request) {
        @Override
        public String toString() {
            return name;
        }
    }

    private record Result(String code, String value, @Nullable TransactionStatus cause) {}

    /** Rejects a Try or action with the payload "no", and otherwise succeeds. */
    private record Echo(String branch) implements Participant {
        @Override
        public Answer call(BranchRequest request) {
            return new String(request.payload(), StandardCharsets.UTF_8).equals("no")
                    && request.operation() != Operation.COMPENSATE
                            ? new Answer.Rejected("sold_out", "nothing left")
                            : new Answer.Done(false, null);
        }
    }

    @BeforeAll
    static void connect(@TempDir Path directory) throws Exception {
        server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
        server.awaitListening();
        for (String address : List.of(server.url(), "embedded", "test")) {
            Link link = ServiceLoader.load(LinkProvider.class).stream().map(ServiceLoader.Provider::get)
                    .filter(provider -> provider.serves(address)).findFirst().orElseThrow()
                    .open(Map.of("holdfast.server", address));
            LINKS.add(link);
            link.offer(new Echo("stock"));
            link.takeCalls();
        }
        Eventually.holds("the participant is connected", LIMIT,
                () -> LINKS.getFirst().nodes().getFirst().hasStream());
    }

    @AfterAll
    static void disconnect() {
        LINKS.forEach(Link::close);
        server.close();
    }

    @ParameterizedTest
    @MethodSource({"transactions", "branches", "decisions", "preparations", "queries"})
    void codeMessageAndStateAreEqual(Case contract) {
        List<Result> results = results(contract);
        assertThat(results).containsOnly(results.getFirst());
    }

    @ParameterizedTest
    @ValueSource(strings = {"branch:", "branch:a b", "stock", "ftp://localhost/x", "http://", "http://localhost:0/x",
            "http://localhost/a b", "http://user@localhost/x", "http://localhost/x#y", "http://localhost/%zz",
            "http://127.1/x", "http://[::1::]/x", "http://localhost/%00", "grpc://localhost:1/x"})
    void malformedAddressIsRejected(String address) {
        assertThat(results(new Case(address, INVALID,
                (link, gid) -> tcc(link, gid, new NewBranch("a", address, new byte[0], List.of())))))
                .allSatisfy(result -> assertThat(result.value()).contains(address));
    }

    static Stream<Case> transactions() {
        return Stream.of(labels("16 labels", OK, numbered(16, "v")), labels("17 labels", TOO_LARGE, numbered(17, "v")),
                labels("label name with a space", INVALID, Map.of("a b", "v")),
                labels("label name too long", INVALID, Map.of("n".repeat(65), "v")),
                labels("longest label", OK, Map.of("n".repeat(64), "v".repeat(256))),
                labels("label value too long", INVALID, Map.of("n", "v".repeat(257))),
                labels("line break in a label", INVALID, Map.of("n", "a\nb")),
                gid("g".repeat(128), OK), gid("g".repeat(129), INVALID), gid("order/1", OK),
                gid(" order", INVALID), gid("caf\u00e9; 50%", OK), gid("..", INVALID),
                new Case("empty gid", OK, (link, gid) -> tcc(link, "").gid().isEmpty()),
                deadline(Duration.ZERO, INVALID), deadline(Duration.ofNanos(1), INVALID),
                deadline(Duration.ofMillis(-1), INVALID), deadline(Duration.ofDays(366), OK),
                deadline(Duration.ofDays(367), INVALID),
                inTcc("repeated begin", OK, (link, gid) -> tcc(link, gid, branch("a", 0))),
                inTcc("begin with another payload", "branch_conflict", (link, gid) -> tcc(link, gid, branch("a", 1))),
                inTcc("begin in another mode", "mode_conflict", (link, gid) -> saga(link, gid, branch("a", 0))));
    }

    static Stream<Case> branches() {
        return Stream.of(begin("1,000 branches", OK, many(1_000, 0)),
                begin("1,001 branches", TOO_LARGE, many(1_001, 0)),
                begin("largest payloads", OK, many(7, MIB)), begin("payload too large", TOO_LARGE, many(1, MIB + 1)),
                begin("request too large", TOO_LARGE, many(8, MIB)),
                begin("branch id with a slash", INVALID, branch("a/b", 0)),
                begin("duplicate branch id", INVALID, branch("a", 0), branch("a", 0)),
                begin("order in a TCC", INVALID, branch("a", 0), branch("b", 0, "a")),
                steps("empty Saga", INVALID), steps("unknown predecessor", INVALID, branch("a", 0, "x")),
                steps("predecessor listed later", OK, branch("a", 0, "b"), branch("b", 0)),
                steps("cycle", INVALID, branch("a", 0, "b"), branch("b", 0, "a")),
                steps("rejected action", OK, new NewBranch("a", STOCK, bytes("no"), List.of())),
                register("registration", OK, List.of(), branch("b", 0)),
                register("empty registration", INVALID, List.of()),
                register("1,001 branches in total", TOO_LARGE, List.of(), many(1_000, 0)),
                register("recorded result too large", TOO_LARGE,
                        List.of(new Registration.Tried("a", new byte[MAX_RESULT + 1]))),
                inTcc("bind", OK, (link, gid) -> link.bind(gid, "a", STOCK + "@4f2a")),
                inTcc("bind to a malformed address", INVALID, (link, gid) -> link.bind(gid, "a", "stock")),
                relay("Try", OK, "a", "yes"), relay("rejected Try", OK, "a", "no"),
                relay("Try of an unregistered branch", INVALID, "b", "yes"));
    }

    static Stream<Case> preparations() {
        Choice confirm = new Choice(Decision.CONFIRM, "", Map.of(), List.of(), LIMIT, LIMIT);
        Registration joined = new Registration(List.of(branch("2.1", 0)), true, List.of(), LIMIT);
        return Stream.of(inTcc("prepare", OK, (link, gid) -> prepare(link, gid, CHECK, MAX_RESULT)),
                inTcc("prepare with too large a result", TOO_LARGE,
                        (link, gid) -> prepare(link, gid, CHECK, MAX_RESULT + 1)),
                inTcc("check without a fence", INVALID, (link, gid) -> prepare(link, gid, "branch:holdfast-commit", 0)),
                inTcc("check at another branch", INVALID, (link, gid) -> prepare(link, gid, STOCK + "@a", 0)),
                inTcc("prepare without a Try", "wrong_state", (link, gid) -> {
                    link.register(gid, joined);
                    return prepare(link, gid, CHECK, 0);
                }),
                inTcc("resolve before prepare", "mode_conflict", (link, gid) -> link.resolve(gid, confirm)),
                prepared("repeated prepare", OK, (link, gid) -> prepare(link, gid, CHECK, 0)),
                prepared("prepare by another owner", "wrong_state", (link, gid) -> prepare(link, gid, CHECK + "b", 0)),
                prepared("find after prepare", OK, Link::find),
                prepared("decide after prepare", "mode_conflict", (link, gid) -> link.decide(gid, confirm)),
                prepared("register after prepare", "mode_conflict", (link, gid) -> link.register(gid, joined)),
                prepared("resolve to confirm", OK, (link, gid) -> link.resolve(gid, confirm)),
                prepared("resolve to cancel", OK, (link, gid) -> link.resolve(gid, Choice.cancel("no", LIMIT))));
    }

    private static Case prepared(String name, String expected, BiFunction<Link, String, Object> request) {
        return inTcc(name, expected, (link, gid) -> {
            assertThat(prepare(link, gid, CHECK, 0).isPrepared()).isTrue();
            return request.apply(link, gid);
        });
    }

    private static TransactionStatus prepare(Link link, String gid, String callback, int resultBytes) {
        return link.prepare(gid,
                new Preparation(callback, HOUR, Map.of("a", new byte[resultBytes]), List.of(), LIMIT,
                        TraceContext.NONE));
    }

    static Stream<Case> decisions() {
        return Stream.of(confirm("largest result", OK, Map.of("a", new byte[MAX_RESULT])),
                confirm("result too large", TOO_LARGE, Map.of("a", new byte[MAX_RESULT + 1])),
                confirm("results too large together", TOO_LARGE, numbered(129, new byte[MAX_RESULT])),
                confirm("malformed call path", INVALID, Map.of(), "x"),
                decide("longest reason", OK, Choice.cancel("r".repeat(1_024), LIMIT)),
                decide("reason too long", INVALID, Choice.cancel("r".repeat(1_025), LIMIT)),
                decide("confirm with a reason", INVALID,
                        new Choice(Decision.CONFIRM, "r", Map.of(), List.of(), Duration.ZERO, LIMIT)),
                decide("cancel with a result", INVALID,
                        new Choice(Decision.CANCEL, "", Map.of("a", new byte[1]), List.of(), Duration.ZERO, LIMIT)),
                inTcc("cancel after confirm", "decision_conflict", (link, gid) -> {
                    link.decide(gid, new Choice(Decision.CONFIRM, "", Map.of(), List.of(), LIMIT, LIMIT));
                    return link.decide(gid, Choice.cancel("", LIMIT));
                }));
    }

    static Stream<Case> queries() {
        return Stream.of(new Case("find an unknown gid", NOT_FOUND, Link::find),
                new Case("find an empty gid", INVALID, (link, gid) -> link.find("")),
                new Case("wait for an unknown gid", NOT_FOUND,
                        (link, gid) -> link.await(gid, Link.Until.FINISHED, LIMIT)),
                new Case("watch a malformed gid", INVALID, (link, gid) -> link.await("\n", Link.Until.DECIDED, LIMIT)),
                inTcc("wait that times out", OK, (link, gid) -> link.await(gid, Link.Until.FINISHED, Duration.ZERO)));
    }

    private static List<Result> results(Case contract) {
        String gid = "contract-" + GIDS.incrementAndGet();
        List<Result> results = LINKS.stream().map(link -> {
            try {
                return new Result(OK, contract.request.apply(link, gid).toString(), null);
            } catch (RefusedException e) {
                return new Result(e.code().wireName(), String.valueOf(e.getMessage()), e.transaction());
            }
        }).toList();
        assertThat(results).extracting(Result::code).as("server, embedded, test").containsOnly(contract.expected);
        return results;
    }

    private static Case labels(String name, String expected, Map<String, String> labels) {
        return new Case(name, expected, (link, gid) -> {
            link.begin(new NewTransaction(gid, false, HOUR, labels, List.of(), LIMIT));
            return String.valueOf(link.label(gid, "n"));
        });
    }

    private static Case gid(String chosen, String expected) {
        return new Case("gid " + chosen, expected, (link, gid) -> saga(link, chosen, branch("a", 0)));
    }

    private static Case deadline(Duration deadline, String expected) {
        return new Case("deadline " + deadline, expected,
                (link, gid) -> link.begin(new NewTransaction(gid, false, deadline, Map.of(), List.of(), LIMIT)));
    }

    private static Case begin(String name, String expected, NewBranch... branches) {
        return new Case(name, expected, (link, gid) -> tcc(link, gid, branches));
    }

    private static Case steps(String name, String expected, NewBranch... steps) {
        return new Case(name, expected, (link, gid) -> saga(link, gid, steps));
    }

    private static Case register(String name, String expected, List<Registration.Tried> tried, NewBranch... branches) {
        return inTcc(name, expected,
                (link, gid) -> link.register(gid, new Registration(List.of(branches), false, tried, LIMIT)));
    }

    private static Case relay(String name, String expected, String branchId, String payload) {
        return inTcc(name, expected, (link, gid) -> link
                .callTry(new BranchRequest(gid, branchId, Operation.TRY, STOCK, bytes(payload), HOUR)));
    }

    private static Case confirm(String name, String expected, Map<String, byte[]> results, String... givenUp) {
        return decide(name, expected, new Choice(Decision.CONFIRM, "", results, List.of(givenUp), LIMIT, LIMIT));
    }

    private static Case decide(String name, String expected, Choice choice) {
        return inTcc(name, expected, (link, gid) -> link.decide(gid, choice));
    }

    /** A request for an undecided TCC with the branch "a". */
    private static Case inTcc(String name, String expected, BiFunction<Link, String, Object> request) {
        return new Case(name, expected, (link, gid) -> request.apply(link, tcc(link, gid, branch("a", 0)).gid()));
    }

    private static TransactionStatus tcc(Link link, String gid, NewBranch... branches) {
        return link.begin(new NewTransaction(gid, false, HOUR, Map.of(), List.of(branches), LIMIT));
    }

    private static TransactionStatus saga(Link link, String gid, NewBranch... steps) {
        link.begin(new NewTransaction(gid, true, Duration.ZERO, Map.of(), List.of(steps), LIMIT));
        return link.await(gid, Link.Until.FINISHED, LIMIT);
    }

    private static NewBranch branch(String id, int payloadBytes, String... after) {
        return new NewBranch(id, STOCK, new byte[payloadBytes], List.of(after));
    }

    private static NewBranch[] many(int count, int payloadBytes) {
        return IntStream.range(0, count).mapToObj(i -> branch("b" + i, payloadBytes)).toArray(NewBranch[]::new);
    }

    private static <V> Map<String, V> numbered(int count, V value) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> "n" + i, i -> value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
