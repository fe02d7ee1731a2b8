package io.holdfast.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metrics of a server. */
public final class Scrape {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private Scrape() {
    }

    /** What the server shows now: a scrape shows what the one before has asked for. */
    public static double value(ServerProcess server, String name) throws IOException, InterruptedException {
        // Figures are asked for once a second at most.
        Eventually.pass(50);
        return read(server, Pattern.quote(name));
    }

    /** The sum over all series of a metric with this label, for example {@code area="heap"}. */
    public static double sum(ServerProcess server, String name, String label) throws IOException, InterruptedException {
        return read(server, Pattern.quote(name + "{" + label) + "\\S.*");
    }

    private static double read(ServerProcess server, String series) throws IOException, InterruptedException {
        String text = HTTP.send(HttpRequest.newBuilder(URI.create(server.url() + "/metrics")).build(),
                BodyHandlers.ofString()).body();
        Matcher line = Pattern.compile("^" + series + " (\\S+)$", Pattern.MULTILINE).matcher(text);
        assertThat(line.find()).as(series + " in " + text).isTrue();
        double sum = 0;
        do {
            sum += Double.parseDouble(line.group(1));
        } while (line.find());
        return sum;
    }
}
