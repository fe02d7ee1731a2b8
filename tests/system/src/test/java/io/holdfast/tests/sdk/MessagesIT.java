package io.holdfast.tests.sdk;

import io.holdfast.components.FreePort;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Messages of a shop that is killed again and again, and so is the coordinator: each committed order has one mail, and no other has one. */
@Tag("nightly")
class MessagesIT {

    private static final int MESSAGES = Integer.getInteger("holdfast.messages", 10_000);
    private static final int KILLS = Integer.getInteger("holdfast.kills", 10);
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    @Test
    void eachCommittedOrderHasOneMail() throws Exception {
        Random random = new Random(3);
        try (WorkDirectory files = WorkDirectory.create();
                EmbeddedDatabase database = EmbeddedDatabase.start(files);
                ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
                MailOrders shop = new MailOrders(database, List.of(server.url()), directory.resolve("shop.txt"))) {
            server.awaitListening();
            for (int life = 0; life <= KILLS; life++) {
                long wanted = (long) MESSAGES * (life + 1) / (KILLS + 1);
                shop.startShop(8);
                Eventually.holds(wanted + " orders", LIMIT, () -> shop.orders() >= wanted);
                if (life % 2 == 1) {
                    server.sigkill();
                    server.startAgain();
                    server.awaitListening();
                    Eventually.pass(random.nextInt(1_000));
                }
            }
            shop.verify();
            System.out.println("MESSAGES: orders=" + shop.orders() + " mails=" + shop.mails() + " kills=" + KILLS);
        }
    }
}
