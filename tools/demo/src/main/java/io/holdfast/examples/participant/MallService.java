package io.holdfast.examples.participant;

import io.holdfast.api.Operation;
import java.util.List;
import java.util.Locale;

/** The participants of the shop, with their branch of an order and their addresses. */
public enum MallService {
    /** Stores the orders. */
    ORDER("01", "/saga/create", "/saga/revoke"),
    /** Stores the goods. */
    STOCK("02", "/saga/take", "/saga/put-back"),
    /** Stores the money. */
    PAY("03", "/saga/debit", "/saga/refund"),
    /** Stores the coupons; takes part only in orders with a coupon. */
    COUPON("04", "/saga/use", "/saga/release");

    /** The paths of Try, Confirm and Cancel at every participant. */
    public static final String TRY = "/tcc/try";
    public static final String CONFIRM = "/tcc/confirm";
    public static final String CANCEL = "/tcc/cancel";

    private final String branchId;
    private final String action;
    private final String compensation;

    MallService(String branchId, String action, String compensation) {
        this.branchId = branchId;
        this.action = action;
        this.compensation = compensation;
    }

    /** The id of this service's branch in a TCC order. */
    public String branchId() {
        return branchId;
    }

    /** The path of its Saga action. */
    public String action() {
        return action;
    }

    /** The path of its Saga compensation. */
    public String compensation() {
        return compensation;
    }

    /** The name in options, log files and the report, for example {@code stock}. */
    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The addresses of this service with their effects. */
    public List<Route> routes(LocalEffect tried, LocalEffect confirmed, LocalEffect cancelled, LocalEffect acted,
            LocalEffect compensated) {
        return List.of(new Route(TRY, Operation.TRY, tried), new Route(CONFIRM, Operation.CONFIRM, confirmed),
                new Route(CANCEL, Operation.CANCEL, cancelled), new Route(action, Operation.ACTION, acted),
                new Route(compensation, Operation.COMPENSATE, compensated));
    }
}
