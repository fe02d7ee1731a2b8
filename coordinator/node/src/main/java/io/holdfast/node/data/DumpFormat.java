package io.holdfast.node.data;

import com.google.protobuf.CodedOutputStream;
import io.holdfast.wire.log.v1.DumpedEntry;
import io.holdfast.wire.log.v1.LogCommand;
import io.holdfast.wire.log.v1.LogDump;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** The format of one entry in a dump. */
enum DumpFormat {
    TEXT, JSON, PROTO;

    void write(DumpedEntry entry, OutputStream out) throws IOException {
        switch (this) {
            case TEXT -> text(entry, out);
            case JSON -> line(MessageJson.of(entry).toString(), out);
            case PROTO -> proto(entry, out);
        }
    }

    /** Writes sequence, logical time, wall time, gid and the command, separated by tabs; a tick gets a line too. */
    private static void text(DumpedEntry entry, OutputStream out) throws IOException {
        String start = entry.getSequence() + "\t" + entry.getNowMillis() + "\t"
                + Instant.ofEpochMilli(entry.getWallMillis()) + "\t";
        if (entry.getCommandsCount() == 0) {
            line(start + "-\ttick", out);
        }
        for (LogCommand command : entry.getCommandsList()) {
            String gid = CommandText.gid(command);
            line(start + (gid.isEmpty() ? "-" : CommandText.printable(gid)) + "\t"
                    + CommandText.printable(CommandText.of(command)), out);
        }
    }

    private static void line(String line, OutputStream out) throws IOException {
        out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the entry as an element of the repeated field of a {@link LogDump}: all elements together are one such message. */
    private static void proto(DumpedEntry entry, OutputStream out) throws IOException {
        CodedOutputStream coded = CodedOutputStream.newInstance(out);
        coded.writeMessage(LogDump.ENTRIES_FIELD_NUMBER, entry);
        coded.flush();
    }
}
