package io.holdfast.engine.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.core.Command;
import io.holdfast.core.Entry;
import io.holdfast.wire.log.v1.LogCommand;
import io.holdfast.wire.log.v1.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Converts log messages to entries. Not thread-safe: it shares repeated texts. */
public final class EntryReader {

    private final RepeatedTexts texts = new RepeatedTexts();

    /**
     * Reads one entry.
     *
     * @param payload from position to limit; not kept
     * @throws InvalidProtocolBufferException if the bytes are no entry, or one of a newer build
     */
    public Entry read(long sequence, ByteBuffer payload) throws InvalidProtocolBufferException {
        LogEntry entry = LogEntry.parseFrom(payload);
        List<Command> commands = new ArrayList<>(entry.getCommandsCount());
        try {
            for (LogCommand command : entry.getCommandsList()) {
                if (command.getUnknownFields().getSerializedSize() > 0) {
                    throw CommandDecoder.unknownCommand();
                }
                commands.add(CommandDecoder.command(command, texts));
            }
            return new Entry(sequence, entry.getNowMillis(), entry.getWallMillis(), commands);
        } catch (IllegalStateException e) {
            // The types of the core refuse impossible values.
            throw new InvalidProtocolBufferException(e.getMessage(), e);
        }
    }
}
