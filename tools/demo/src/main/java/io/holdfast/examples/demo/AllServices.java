package io.holdfast.examples.demo;

import io.holdfast.examples.coupon.CouponService;
import io.holdfast.examples.order.OrderService;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.pay.PayService;
import io.holdfast.examples.stock.StockService;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/**
 * Runs the services in one process, each with its own port, database and connection pool. On a machine with two processors, four cold
 * virtual machines would use most of a short run; a single one leaves this time to the orders. The services share nothing but the process.
 */
public final class AllServices {

    private static final Map<String, MallService> NAMES = Map.of(nameOf(MallService.ORDER), MallService.ORDER,
            nameOf(MallService.STOCK), MallService.STOCK, nameOf(MallService.PAY), MallService.PAY,
            nameOf(MallService.COUPON), MallService.COUPON);

    private AllServices() {
    }

    /** For each service it takes the name and the arguments that a separate process would get. It ends with the first service that ends. */
    public static void main(String[] arguments) throws InterruptedException {
        Map<MallService, List<String>> commands = new EnumMap<>(MallService.class);
        List<String> current = new ArrayList<>();
        for (String argument : arguments) {
            MallService service = NAMES.get(argument);
            if (service == null) {
                current.add(argument);
            } else {
                current = new ArrayList<>();
                commands.put(service, current);
            }
        }
        List<Thread> services = new ArrayList<>();
        commands.forEach((service, own) -> {
            CommandLine command = new CommandLine(command(service));
            services.add(Thread.ofPlatform().name(nameOf(service))
                    .start(() -> System.exit(command.execute(own.toArray(String[]::new)))));
        });
        for (Thread service : services) {
            service.join();
        }
    }

    /** The argument before the arguments of a service. */
    static String nameOf(MallService service) {
        return service.wireName() + "-service";
    }

    /** The command of a service. */
    static Callable<Integer> command(MallService service) {
        return switch (service) {
            case ORDER -> new OrderService();
            case STOCK -> new StockService();
            case PAY -> new PayService();
            case COUPON -> new CouponService();
        };
    }
}
