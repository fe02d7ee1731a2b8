package io.holdfast.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.runtime.process.ShellText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows JSON objects as rows, in columns of the necessary width. */
public final class Table {

    private static final String GAP = "  ";

    private final Iterable<JsonNode> rows;
    /** Each begins with its heading. */
    private final List<List<String>> columns = new ArrayList<>();

    public Table(Iterable<JsonNode> rows) {
        this.rows = rows;
    }

    public Table column(String heading, String field) {
        return column(heading, row -> Fields.text(row, field));
    }

    /** An empty cell is shown as a dash, except in a column without a heading. */
    public Table column(String heading, Function<JsonNode, String> cell) {
        List<String> cells = new ArrayList<>(List.of(heading));
        for (JsonNode row : rows) {
            String text = ShellText.oneLine(cell.apply(row));
            cells.add(text.isEmpty() && !heading.isEmpty() ? Fields.NOTHING : text);
        }
        columns.add(cells);
        return this;
    }

    public void print(PrintWriter out) {
        lines().forEach(out::println);
    }

    public List<String> lines() {
        List<StringBuilder> lines = Stream.generate(StringBuilder::new).limit(columns.getFirst().size()).toList();
        for (List<String> cells : columns) {
            int width = cells.stream().mapToInt(String::length).max().orElseThrow();
            for (int i = 0; i < cells.size(); i++) {
                lines.get(i).append(cells.get(i)).repeat(' ', width - cells.get(i).length()).append(GAP);
            }
        }
        return lines.stream().map(line -> line.toString().stripTrailing()).toList();
    }
}
