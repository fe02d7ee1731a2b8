package driver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs one JSON command per input line concurrently, and prints each outcome with the id of its command. It ends with its input. */
public final class Driver {

    private static final ObjectMapper JSON = new ObjectMapper();

    private Driver() {
    }

    public static void main(String[] arguments) {
        PrintStream outcomes = System.out;
        System.setOut(System.err);
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            Commands commands = new Commands(Wiring.start());
            ExecutorService threads = Executors.newCachedThreadPool();
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                JsonNode request = JSON.readTree(line);
                threads.execute(() -> outcomes.println(outcome(commands, request)));
            }
        } catch (Throwable e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    private static ObjectNode outcome(Commands commands, JsonNode request) {
        ObjectNode outcome = JSON.createObjectNode().put("id", request.get("id").asInt());
        try {
            return outcome.put("result", commands.run(request.get("command")));
        } catch (Throwable e) {
            e.printStackTrace();
            StringBuilder causes = new StringBuilder();
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                causes.append(cause).append("; ");
            }
            return outcome.put("error", causes.toString());
        }
    }
}
