package io.holdfast.examples.market;

import io.holdfast.examples.fault.FaultPlan;
import io.holdfast.examples.fault.SeededHash;
import io.holdfast.examples.tenant.Tenant;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The orders of the run: a pure function of the seed and the number of orders. Some buyers have so little money that they run out of it,
 * and some coupons are used in more than one order. Immutable.
 */
public final class Market {
    /** Orders that are placed before the clock starts. */
    public static final int UNFUNDED_ORDERS = 120;
    public static final List<OrderMode> DEFAULT_KINDS = List.of(OrderMode.TCC, OrderMode.SAGA);

    static final int RICH_USERS = 200;
    static final int POOR_USERS = 12;
    static final long FIRST_POOR = 1_001;
    private static final long FIRST_UNFUNDED = 9_001;
    private static final int POOR_ORDERS_PERMILLE = 80;
    private static final int HOT_ORDERS_PERMILLE = 300;
    private static final int COUPON_ORDERS_PERMILLE = 200;
    private static final int SHARED_COUPONS_PERMILLE = 200;
    private static final int ORDERS_PER_SHARED_COUPON = 50;
    private static final int ONE_PIECE_PERMILLE = 700;
    private static final int TWO_PIECES_PERMILLE = 900;

    private final long seed;
    private final int orders;
    private final Catalogue catalogue;
    private final List<OrderMode> kinds;
    private final List<Tenant> tenants;

    /** @param orders how many orders the run will place */
    public Market(long seed, int orders) {
        this(seed, orders, DEFAULT_KINDS, 0);
    }

    /** Orders are distributed evenly over the kinds and the tenants, of which there may be none. */
    public Market(long seed, int orders, List<OrderMode> kinds, int tenants) {
        this.kinds = List.copyOf(kinds);
        this.tenants = tenants == 0 ? List.of(Tenant.NONE) : Tenant.first(tenants);
        this.seed = seed;
        this.orders = orders;
        this.catalogue = new Catalogue(seed, orders / this.tenants.size());
    }

    public Catalogue catalogue() {
        return catalogue;
    }

    /** The order with this number. All tenants number their orders alike, so only the prefix distinguishes their ids. */
    public OrderRequest order(int index) {
        String requestId = tenant(index).prefix() + Long.toUnsignedString(seed, Character.MAX_RADIX) + "-"
                + number(index);
        String couponId = couponOf(number(index), requestId);
        return new OrderRequest(requestId, buyer(requestId, couponId), sku(requestId), qty(requestId), couponId,
                mode(index));
    }

    /** An order after the run, when hot items and coupons are used up. */
    public OrderRequest additionalOrder(int index) {
        OrderRequest next = order(orders + index);
        return affordable(next.requestId(), next.mode());
    }

    /** The order that the user repairs. */
    public OrderRequest stuckOrder() {
        return affordable(tenant(0).prefix() + FaultPlan.STUCK, OrderMode.TCC);
    }

    private OrderRequest affordable(String requestId, OrderMode mode) {
        return new OrderRequest(requestId, 1 + pick(RICH_USERS, requestId, "user"), coldSku(requestId), 1, null, mode);
    }

    /** The tenants that place orders; only {@link Tenant#NONE} in a run without tenants. */
    List<Tenant> tenants() {
        return tenants;
    }

    /** An order that must be rejected for lack of money, with an id that meets no faults. */
    public OrderRequest unfundedOrder(int index) {
        return new OrderRequest(tenant(index).prefix() + FaultPlan.UNDISTURBED + index, unfundedUser(index),
                Catalogue.HOT_SKUS + 1, 1, null,
                mode(index));
    }

    /** An order for unknown goods: the gateway refuses it by itself, and calls no other service. */
    public OrderRequest impossibleOrder(int index) {
        return new OrderRequest(FaultPlan.UNDISTURBED + "impossible-" + index, unfundedUser(0), Long.MAX_VALUE, 1, null,
                mode(index));
    }

    static long unfundedUser(int index) {
        return FIRST_UNFUNDED + index;
    }

    /** Every coupon of a tenant with its owner. */
    TreeMap<String, Long> couponOwners(Tenant tenant) {
        TreeMap<String, Long> owners = new TreeMap<>();
        for (int i = tenants.indexOf(tenant); i >= 0 && i < orders; i += tenants.size()) {
            OrderRequest order = order(i);
            String couponId = order.couponId();
            if (couponId != null) {
                owners.put(couponId, order.userId());
            }
        }
        return owners;
    }

    Tenant tenant(int index) {
        return tenants.get(index % tenants.size());
    }

    /** The position of an order among those of its tenant. */
    private int number(int index) {
        return index / tenants.size();
    }

    private OrderMode mode(int index) {
        return kinds.get((number(index) + tenant(index).number()) % kinds.size());
    }

    private @Nullable String couponOf(int index, String requestId) {
        if (permille(requestId, "coupon") >= COUPON_ORDERS_PERMILLE) {
            return null;
        }
        return permille(requestId, "shared coupon") < SHARED_COUPONS_PERMILLE
                ? "shared-" + index / ORDERS_PER_SHARED_COUPON
                : "coupon-" + index;
    }

    /** The owner buys if there is a coupon. */
    private long buyer(String requestId, @Nullable String couponId) {
        String chosenBy = couponId == null ? requestId : couponId;
        return permille(chosenBy, "poor") < POOR_ORDERS_PERMILLE
                ? FIRST_POOR + pick(POOR_USERS, chosenBy, "user")
                : 1 + pick(RICH_USERS, chosenBy, "user");
    }

    private long sku(String requestId) {
        return permille(requestId, "hot") < HOT_ORDERS_PERMILLE
                ? 1 + pick(Catalogue.HOT_SKUS, requestId, "sku")
                : coldSku(requestId);
    }

    private long coldSku(String requestId) {
        return 1 + Catalogue.HOT_SKUS + pick(Catalogue.COLD_SKUS, requestId, "sku");
    }

    private int qty(String requestId) {
        int drawn = permille(requestId, "qty");
        return drawn < ONE_PIECE_PERMILLE ? 1 : drawn < TWO_PIECES_PERMILLE ? 2 : 3;
    }

    private int permille(String id, String what) {
        return SeededHash.permille(seed, id, what);
    }

    private long pick(int bound, String id, String what) {
        return Long.remainderUnsigned(SeededHash.of(seed, id, what), bound);
    }
}
