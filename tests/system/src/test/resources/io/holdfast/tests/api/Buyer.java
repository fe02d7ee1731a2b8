import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.OperatorApi;
import org.openapitools.client.api.TransactionsApi;
import org.openapitools.client.model.BeginRequest;
import org.openapitools.client.model.Branch;
import org.openapitools.client.model.CallPolicy;
import org.openapitools.client.model.Decision;
import org.openapitools.client.model.DecisionRequest;
import org.openapitools.client.model.Mode;
import org.openapitools.client.model.State;

/** Buys and gives up a pack of tea, by a client that was generated from the server's OpenAPI document. */
public class Buyer {

    private static String run(TransactionsApi api, String shop, Decision decision) throws Exception {
        String gid = api.newGids(null).getGids().get(0);
        Branch branch = new Branch().branchId("stock").confirm(shop + "/confirm").cancel(shop + "/cancel")
                .payload(Map.of("tea", 1));
        State begun = api.begin(new BeginRequest().gid(gid).mode(Mode.TCC).policy(new CallPolicy())
                .branches(List.of(branch)), null).getState();
        if (begun != State.TRYING) {
            throw new IllegalStateException("begun as " + begun);
        }
        HttpClient.newHttpClient().send(
                HttpRequest.newBuilder(URI.create(shop + "/try?gid=" + gid + "&branch_id=stock&op=try")).build(),
                HttpResponse.BodyHandlers.discarding());
        api.decide(gid, new DecisionRequest().decision(decision));
        State end = api.waitForEnd(gid, null).getState();
        api.getTransaction(gid);
        return end.getValue();
    }

    public static void main(String[] arguments) throws Exception {
        ApiClient client = new ApiClient().setBasePath(arguments[0]);
        TransactionsApi api = new TransactionsApi(client);
        System.out.println("bought " + run(api, arguments[1], Decision.CONFIRM));
        System.out.println("gave up " + run(api, arguments[1], Decision.CANCEL));
        System.out.println("listed " + new OperatorApi(client).listTransactions(null, null, null,
                OffsetDateTime.now().minusHours(1), null, null, null, null, null).getTransactions().size());
        System.exit(0);
    }
}
