import static io.holdfast.api.Mode.SAGA;
import static io.holdfast.api.Mode.TCC;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.*;
import io.holdfast.router.*;
import io.holdfast.router.engine.Engine;
import java.io.*;
import java.net.URI;
import java.net.http.*;
import java.time.Duration;
import java.util.*;

/** Places an order for each input line, "ID USER ITEM", on the old or the new engine. Arguments are the URLs of journal, dtm, Holdfast, shop. */
record Orders(String dtm, String holdfast, String shop) {

    static final HttpClient HTTP = HttpClient.newHttpClient();
    static final ObjectMapper JSON = new ObjectMapper();

    static int post(String url, Map<String, ?> body) throws IOException, InterruptedException {
        return HTTP.send(HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(5))
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))).header("Content-Type", "application/json")
                .build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** The existing flow. Only the gid now comes from the router. */
    Told bySaga(String item, Attempt attempt) throws Exception {
        attempt.fact("item", item);
        int status = post(dtm + "/api/dtmsvr/submit", Map.of("gid", attempt.gid(), "trans_type", "saga", "wait_result", true,
                "steps", List.of(Map.of("action", shop + "/sell", "compensate", shop + "/takeBack")),
                "payloads", List.of(JSON.writeValueAsString(Map.of("item", item))),
                "custom_data", JSON.writeValueAsString(Map.of("facts", attempt.facts()))));
        return status == 200 ? Told.committed() : status == 409 ? Told.rejected("sold_out") : Told.unknown();
    }

    Told byTcc(String item, Attempt attempt) throws Exception {
        attempt.fact("item", item);
        String transactions = holdfast + "/api/v1/transactions";
        int begun;
        try {
            begun = post(transactions, Map.of("gid", attempt.gid(), "labels", Map.of("facts", attempt.facts()),
                    "branches", List.of(Map.of("branchId", "stock", "payload", Map.of("item", item),
                            "confirm", shop + "/confirm", "cancel", shop + "/cancel"))));
        } catch (IOException e) {
            throw new NotBegun(e);
        }
        if (begun >= 500) {
            throw new NotBegun(new IOException("status " + begun));
        }
        if (begun / 100 != 2) {
            return Told.pending(); // overloaded or already finished: a reservation would never be released
        }
        boolean isReserved = post(shop + "/hold?gid=" + attempt.gid() + "&branch_id=stock&op=try", Map.of("item", item)) == 200;
        int status = post(transactions + "/" + attempt.gid() + "/decision",
                isReserved ? Map.of("decision", "confirm") : Map.of("decision", "cancel", "reason", "sold_out"));
        return status / 100 != 2 ? Told.unknown() : isReserved ? Told.committed() : Told.rejected("sold_out");
    }

    public static void main(String[] arguments) throws Exception {
        HikariConfig journal = new HikariConfig();
        journal.setJdbcUrl(arguments[0]);
        journal.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        Orders orders = new Orders(arguments[1], arguments[2], arguments[3]);
        try (HikariDataSource pool = new HikariDataSource(journal);
                Router<String> router = Router.<String>of("order-service").journal(pool)
                        .upstream("dtm", SAGA, Engine.dtm(orders.dtm), orders::bySaga)
                        .upstream("holdfast", TCC, Engine.holdfast(orders.holdfast), orders::byTcc).open();
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] order = line.split(" ");
                try {
                    Told told = router.place(order[2], Request.id(order[0]).key(order[1]));
                    System.out.println(order[0] + " " + told.answer());
                } catch (RuntimeException e) {
                    System.out.println(order[0] + " 503"); // the client retries with the same ID
                }
            }
        }
    }
}
