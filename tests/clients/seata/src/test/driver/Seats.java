package driver;

import java.io.File;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.apache.seata.tm.api.transaction.Propagation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Ways to call an action. The launcher discards every exception, and then commits. */
public final class Seats {

    private Seats() {
    }

    static Object run(ApplicationContext beans, String... arguments) {
        beans.getBean(Declarations.Bean.class)
                .required(() -> Declarations.discard(() -> call(beans, arguments)));
        return "";
    }

    static Object call(ApplicationContext beans, String... arguments) {
        Seat seat = beans.getBean(Seat.class);
        Seat unproxied = new Seat.Bean(beans.getBean(Journal.class));
        String order = arguments[1];
        Details plain = new Details(null);
        Item item = new Item();
        item.price = new BigDecimal("12345678901234567890.10");
        return switch (arguments[0]) {
            case "plain" -> seat.reserve(null, order, plain, context -> true);
            case "objects" -> seat.reserve(null, order,
                    new Details(List.of(Long.MAX_VALUE, item.price, Map.of("day", "Monday"))), context -> true);
            case "bean" -> seat.reserve(null, order, new Typed(item), context -> true);
            case "enum" -> seat.reserve(null, order, new Typed(Propagation.NEVER), context -> true);
            case "quoted" -> seat.reserve(null, order, new Details(new File("'name'")), context -> true);
            case "surrogate" -> seat.reserve(null, order, new Details("a\uD83D"), context -> true);
            case "long" -> seat.reserve(null, order, new Typed(1L), context -> true);
            case "bytesAsObject" -> seat.reserve(null, order, new Details(new byte[]{1}), context -> true);
            case "longAsObject" -> seat.reserve(null, order, new Details(1L), context -> true);
            case "enumKeys" -> seat.reserve(null, order, new Details(Map.of(Propagation.NEVER, 1)), context -> true);
            case "smallLongs" -> seat.reserve(null, order, new Details(List.of(1L)), context -> true);
            case "nullEntry" ->
                seat.reserve(null, order, new Details(Collections.singletonMap("coupon", null)), context -> true);
            case "orderedMap" -> seat.reserve(null, order,
                    new Details(new TreeMap<>(Map.of("a", 1, "b", 2)).descendingMap()), context -> true);
            case "addition" ->
                seat.reserve(null, order, plain, context -> context.getActionContext().put("value", "B") != null);
            case "typed" -> seat.reserve(null, order, plain, context -> {
                UUID id = UUID.randomUUID();
                context.getActionContext().put("id", id.toString());
                context.getActionContext().put("flag", " ");
                return Character.valueOf(' ')
                        .equals(invoke(context, "BusinessActionContext", "getActionContext", "flag", Character.class))
                        && id.equals(invoke(context, "BusinessActionContext", "getActionContext", "id", UUID.class));
            });
            case "truncated" -> seat.reserve(null, order, new Details(new BigDecimal("12.75")),
                    context -> invoke(context, "BusinessActionContext", "getActionContext", "extra",
                            Long.class) != null);
            case "addedObject", "lossyAddition" -> {
                item.hidden = arguments[0].equals("addedObject") ? 0 : 1;
                yield seat.reserve(null, order, plain,
                        context -> (Boolean) invoke(null, "BusinessActionContextUtil", "addContext", "item", item));
            }
            case "addedEnum", "addedNull" -> seat.reserve(null, order, plain,
                    context -> invoke(null, "BusinessActionContextUtil", "addContext", "value",
                            arguments[0].equals("addedNull") ? null : Propagation.NEVER) != null);
            case "remote" -> seat.reserve(null, order, plain, context -> remotely(context, order));
            case "remoteRetry" ->
                seat.reserve(null, order, plain, context -> remotely(context, order) && remotely(context, order));
            case "unproxied" -> unproxied.reserve(null, order, plain, context -> true);
            case "false" -> seat.reserve(null, order, plain, context -> false);
            case "throws" -> seat.reserve(null, order, plain, context -> Integer.parseInt("") > 0);
            case "twice" ->
                seat.reserve(null, order, plain, context -> unproxied.reserve(context, order, plain, same -> true));
            case "nested" ->
                seat.reserve(null, order, plain, context -> seat.reserve(null, order, plain, inner -> true));
            case "reused" -> {
                List<BusinessActionContext> used = new ArrayList<>();
                yield seat.reserve(null, order, plain, used::add) && seat.reserve(used.get(0), order, plain, used::add);
            }
            case "lossy" -> {
                item.hidden = 1;
                yield seat.reserve(null, order, new Details(item), context -> true);
            }
            case "modified" -> seat.reserve(null, order, new Typed(item), context -> {
                item.price = BigDecimal.ZERO;
                return context.getActionContext().put("value", "B") != null;
            });
            case "replaced" -> seat.reserve(null, order, plain, context -> {
                context.setActionContext(new HashMap<>(Map.of("value", "B")));
                return true;
            });
            case "subclass" -> seat.reserve(null, order, new Subclassed(), context -> true);
            case "capped" ->
                seat.reserve(null, order, new Typed(item), context -> (item.price = BigDecimal.ONE) != null);
            case "reassigned" -> seat.reserve(null, order, plain, context -> (plain.extra = 5) != null);
            case "proxy" -> seat.reserve(null, order, new ProxyFactory(plain).getProxy(), context -> true);
            case "reserved" -> seat.reserve(null, order, new Reserved(), context -> true);
            case "local" -> new TransactionTemplate(new DataSourceTransactionManager(Databases.pool("orders")))
                    .execute(status -> seat.reserve(null, order, plain, context -> true));
            case "waived" -> {
                beans.getBean(Stock.class).run(order);
                yield true;
            }
            case "sharedName" -> beans.getBean(Faulty.class).first();
            case "sharedMethod" -> beans.getBean(Faulty.class).symmetric();
            case "misread" -> beans.getBean(Faulty.class).counted();
            default -> throw new IllegalArgumentException(arguments[0]);
        };
    }

    /** For the methods that 1.4.2 lacks. */
    private static Object invoke(Object target, String type, String method, String key, Object argument) {
        try {
            return Class.forName("org.apache.seata.rm.tcc.api." + type)
                    .getMethod(method, String.class, argument instanceof Class ? Class.class : Object.class)
                    .invoke(target, key, argument);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A provider has the xid and the context of its consumer, but no interceptor. */
    private static boolean remotely(BusinessActionContext received, String order) {
        Seat provider = new Seat.Bean(null) {
            @Override
            public boolean reserve(BusinessActionContext context, String id, Object details,
                    Predicate<BusinessActionContext> body) {
                return true;
            }
        };
        return CompletableFuture.supplyAsync(() -> {
            RootContext.bind(received.getXid());
            return provider.reserve(received, order, new Details(null), null);
        }, task -> new Thread(task).start()).join();
    }

    static class Details {
        @BusinessActionContextParameter
        final String value = "A";
        @BusinessActionContextParameter
        Object extra;

        Details(Object extra) {
            this.extra = extra;
        }
    }

    /** Declares the class of its value. */
    static final class Typed {
        @BusinessActionContextParameter
        final String value = "A";
        @BusinessActionContextParameter
        final Item item;
        @BusinessActionContextParameter
        final Propagation constant;
        @BusinessActionContextParameter
        final Long number;

        Typed(Object extra) {
            item = extra instanceof Item typed ? typed : null;
            constant = extra instanceof Propagation typed ? typed : null;
            number = extra instanceof Long typed ? typed : null;
        }
    }

    public static final class Bundle extends Item {
        public int fee = 7;
    }

    static final class Subclassed {
        @BusinessActionContextParameter
        final Item item = new Bundle();
    }

    static final class Reserved {
        @BusinessActionContextParameter
        final String actionName = "refund";
    }

    public static class Item {
        public BigDecimal price;
        private int hidden;
    }

    @LocalTCC
    public interface Faulty {

        @TwoPhaseBusinessAction(name = "twin", commitMethod = "end", rollbackMethod = "end")
        default boolean first() {
            return true;
        }

        @TwoPhaseBusinessAction(name = "twin", commitMethod = "close", rollbackMethod = "close")
        default boolean second() {
            return true;
        }

        @TwoPhaseBusinessAction(name = "symmetric", commitMethod = "end", rollbackMethod = "end")
        default boolean symmetric() {
            return true;
        }

        @TwoPhaseBusinessAction(name = "counted", commitMethod = "count", rollbackMethod = "count")
        default boolean counted() {
            return true;
        }

        default void end(BusinessActionContext context) {
        }

        default void close(BusinessActionContext context) {
        }

        default int count(BusinessActionContext context) {
            return 1;
        }

        class Bean implements Faulty {
            public Bean(Journal journal) {
            }
        }
    }
}
