package io.holdfast.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ratios of an earlier run, read from the table that {@link ResultTable#markdown} writes. */
public final class EarlierRatios {

    private static final Pattern ROW = Pattern
            .compile("^\\| `([^`]+)` \\|[^|]*\\|[^|]*\\| *([0-9]+\\.[0-9]+) *\\|", Pattern.MULTILINE);
    /** The ratios of one version on one machine rarely differ by more than a fifth. */
    private static final double LEAST_PART = 0.8;

    private final Map<String, Double> byName = new HashMap<>();

    private EarlierRatios() {
    }

    /** @throws IOException if the file has no such table */
    public static EarlierRatios read(Path page) throws IOException {
        EarlierRatios ratios = new EarlierRatios();
        Matcher rows = ROW.matcher(Files.readString(page));
        while (rows.find()) {
            ratios.byName.put(rows.group(1), Double.parseDouble(rows.group(2)));
        }
        if (ratios.byName.isEmpty()) {
            throw new IOException(page + " has no row with a ratio");
        }
        return ratios;
    }

    /** One line for each row that is worse by more than a fifth. Rates should be high, all other figures low. */
    public List<String> worse(List<BenchResult> results) {
        List<String> worse = new ArrayList<>();
        for (BenchResult result : results) {
            Double before = byName.get(result.name());
            // A single sample can differ by a factor of two on a shared machine. So can a tail latency, which has no such entry.
            if (before == null || !result.details().containsKey("turns")) {
                continue;
            }
            double part = result.holdfast().unit().equals("/s") ? result.ratio() / before : before / result.ratio();
            if (part < LEAST_PART) {
                worse.add(String.format(Locale.ROOT, "%s has a ratio of %.2f, previously %.2f", result.name(),
                        result.ratio(), before));
            }
        }
        return worse;
    }
}
