package io.holdfast.fence;

import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;

/**
 * A participant behind the fence {@code local}. It moves pieces of articles, and notes each effect in a row without a key that could hide a
 * second one. It can be a process of its own, which reads calls and writes answers, one a line.
 */
final class Clerk {
    static final String REJECTED = "REJECTED";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** One delivery. Its text has no line breaks. */
    record Call(String gid, Operation operation, int article, int pieces) {
        @Override
        public String toString() {
            return gid + " " + operation + " " + article + " " + pieces;
        }

        static Call parse(String text) {
            String[] words = text.split(" ");
            return new Call(words[0], Operation.valueOf(words[1]), Integer.parseInt(words[2]),
                    Integer.parseInt(words[3]));
        }
    }

    private final Fence fence;
    private final DataSource db;

    Clerk(DataSource pool) {
        fence = Fence.local(pool);
        db = Fence.joining(pool);
    }

    /** A constant of {@link FenceResult}, {@link #REJECTED}, or what went wrong. */
    String answer(Call call) {
        try {
            return fence.pass(new Delivery(new BranchCall(call.gid, "01", call.operation), TIMEOUT), () -> {
                move(call);
                return null;
            }).result().name();
        } catch (RejectedException e) {
            return REJECTED;
        } catch (Exception e) {
            return e.toString().replace('\n', ' ');
        }
    }

    private void move(Call call) throws SQLException {
        String sql = switch (call.operation) {
            case TRY -> "update article set free = free - ?, held = held + ? where id = ? and free >= ?";
            case CONFIRM -> "update article set held = held - ?, sold = sold + ? where id = ? and held >= ?";
            case CANCEL -> "update article set held = held - ?, free = free + ? where id = ? and held >= ?";
            case ACTION, COMPENSATE -> throw new IllegalArgumentException(call.toString());
        };
        try (Connection connection = db.getConnection();
                PreparedStatement update = connection.prepareStatement(sql);
                PreparedStatement effect = connection.prepareStatement("insert into took (gid, op) values (?, ?)")) {
            effect.setString(1, call.gid);
            effect.setString(2, call.operation.wireName());
            effect.executeUpdate();
            update.setInt(1, call.pieces);
            update.setInt(2, call.pieces);
            update.setInt(3, call.article);
            update.setInt(4, call.pieces);
            if (update.executeUpdate() == 0) {
                throw new RejectedException("sold out");
            }
        }
    }

    /** @param arguments the URL of the database, and the isolation level by its number */
    public static void main(String[] arguments) throws IOException {
        SmallPool pool = new SmallPool(() -> {
            Connection connection = DriverManager.getConnection(arguments[0]);
            connection.setTransactionIsolation(Integer.parseInt(arguments[1]));
            return connection;
        });
        Clerk clerk = new Clerk(pool.dataSource());
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        ExecutorService threads = Executors.newFixedThreadPool(SmallPool.SIZE);
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                int space = line.indexOf(' ');
                String number = line.substring(0, space);
                Call call = Call.parse(line.substring(space + 1));
                threads.execute(() -> out.println(number + " " + clerk.answer(call)));
            }
        } finally {
            threads.shutdown();
        }
    }
}
