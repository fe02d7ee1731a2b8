package io.holdfast.delivery.participant;

import com.linecorp.armeria.common.util.TransportType;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.ConnectException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Chooses an address for a participant that has several: the first one that accepts a connection. The addresses are tried in their order;
 * each attempt starts shortly after the previous one, or as soon as that has failed (RFC 8305). So an address that drops packets delays the
 * call only a little. The choice stays valid until a call cannot connect, or the name resolves to other addresses. Thread-safe.
 */
final class AddressChoice {

    /** As RFC 8305 recommends: longer than most connections need. */
    private static final int HEAD_START_MILLIS = 250;
    /** Longer than the system needs to repeat a lost packet twice. */
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    /** Limits the memory for made-up names. */
    private static final int MAX_REMEMBERED = 4_096;

    private final Bootstrap connector;
    private final EventLoopGroup loops;
    private final ConcurrentHashMap<Place, Choice> choices = new ConcurrentHashMap<>();

    private record Place(String host, int port) {}

    private record Choice(List<InetAddress> among, CompletableFuture<InetAddress> chosen) {}

    AddressChoice(EventLoopGroup loops) {
        this.loops = loops;
        this.connector = new Bootstrap().channel(TransportType.socketChannelType(loops))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        // Nothing is sent on this connection.
                    }
                });
    }

    /** @return completes with one of {@code addresses}, or exceptionally with {@link ConnectException} */
    CompletableFuture<InetAddress> among(List<InetAddress> addresses, String host, int port) {
        if (addresses.size() == 1) {
            return CompletableFuture.completedFuture(addresses.getFirst());
        }
        if (choices.size() >= MAX_REMEMBERED) {
            choices.clear();
        }
        Place place = new Place(host, port);
        Choice mine = new Choice(addresses, new CompletableFuture<>());
        Choice valid = choices.compute(place,
                (same, earlier) -> earlier != null && earlier.among.equals(addresses) ? earlier : mine);
        if (valid.equals(mine)) {
            CompletableFuture<InetAddress> unused = mine.chosen.whenComplete((address, failure) -> {
                if (failure != null) {
                    choices.remove(place, mine);
                }
            });
            EventLoop loop = loops.next();
            loop.execute(new Race(loop, connector, port, mine)::tryNext);
        }
        return valid.chosen;
    }

    /** Like {@link #among}, but always connects and remembers nothing. */
    CompletableFuture<InetAddress> probe(List<InetAddress> addresses, int port) {
        Choice choice = new Choice(addresses, new CompletableFuture<>());
        EventLoop loop = loops.next();
        loop.execute(new Race(loop, connector, port, choice)::tryNext);
        return choice.chosen;
    }

    /** Makes the next call choose again, because {@code address} did not answer. */
    void forget(InetAddress address, String host, int port) {
        choices.computeIfPresent(new Place(host, port),
                (place, choice) -> address.equals(choice.chosen.getNow(null)) ? null : choice);
    }

    /** Connects to one address after the other. Confined to one event loop. */
    private static final class Race {

        private final EventLoop loop;
        private final Bootstrap connector;
        private final int port;
        private final Choice choice;
        private final List<ChannelFuture> attempts = new ArrayList<>();
        private final List<String> failures = new ArrayList<>();

        Race(EventLoop loop, Bootstrap connector, int port, Choice choice) {
            this.loop = loop;
            this.connector = connector.clone(loop);
            this.port = port;
            this.choice = choice;
        }

        void tryNext() {
            int number = attempts.size();
            if (choice.chosen.isDone() || number == choice.among.size()) {
                return;
            }
            InetAddress address = choice.among.get(number);
            ChannelFuture attempt = connector.connect(address, port);
            attempts.add(attempt);
            attempt.addListener(ended -> ended(attempt, address));
            ScheduledFuture<?> unused = loop.schedule(() -> {
                if (attempts.size() == number + 1) {
                    tryNext();
                }
            }, HEAD_START_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void ended(ChannelFuture attempt, InetAddress address) {
            Throwable failure = attempt.cause();
            if (failure == null) {
                choice.chosen.complete(address);
                // These connections were only a test: the call uses one from the pool.
                for (ChannelFuture each : attempts) {
                    ChannelFuture unused = each.channel().close();
                }
                return;
            }
            failures.add(address.getHostAddress() + ": " + CallFailure.inWords(failure.getMessage()));
            if (failures.size() == choice.among.size()) {
                choice.chosen.completeExceptionally(new ConnectException(String.join("; ", failures)));
            } else if (attempts.getLast().equals(attempt)) {
                tryNext();
            }
        }
    }
}
