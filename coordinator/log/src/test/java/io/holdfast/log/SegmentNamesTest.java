package io.holdfast.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.engine.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of the log are found again, whatever language the machine speaks. */
class SegmentNamesTest {

    private static final FileLogOptions OPTIONS = new FileLogOptions(64 << 10, 32, 1 << 20);
    private static final List<String> ARABIC = List.of("٠", "١", "٢", "٣", "٤", "٥", "٦", "٧", "٨", "٩");

    @TempDir
    Path directory;

    @Test
    void namesHaveTheSameDigitsInEveryLanguage() throws StorageException {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.of("ar", "EG"));
            assertThat(String.format(Locale.getDefault(), "%d", 1)).as("the language has digits of its own")
                    .isEqualTo("١");
            write(NioDisk.open(directory), 40);
        } finally {
            Locale.setDefault(before);
        }
        assertThat(NioDisk.open(directory).list()).contains("log-000.seg", "log-001.seg");
        write(NioDisk.open(directory), 41);
    }

    @Test
    void namesWithOtherDigitsAreReadAndTheLogGoesOn() throws StorageException {
        write(NioDisk.open(directory), 40);
        long files = NioDisk.open(directory).list().stream().filter(SegmentSet::isSegment).count();

        write(new Renamed(NioDisk.open(directory), SegmentNamesTest::arabic), 120);

        assertThat(NioDisk.open(directory).list().stream().filter(SegmentSet::isSegment).count())
                .isGreaterThan(files);
    }

    @Test
    void aNameThatCannotBeReadIsSaid() throws StorageException {
        write(NioDisk.open(directory), 1);
        Disk disk = new Renamed(NioDisk.open(directory), name -> name.replace('0', '\uFFFD'));

        assertThatThrownBy(() -> write(disk, 2)).isInstanceOf(StorageException.class)
                .hasMessageContaining(directory.getFileName().toString()).hasMessageContaining("LC_ALL=C.UTF-8");
    }

    private static String arabic(String name) {
        String renamed = name;
        for (int digit = 0; digit < 10; digit++) {
            renamed = renamed.replace(Integer.toString(digit), ARABIC.get(digit));
        }
        return renamed;
    }

    /** Opens the log, which has to hold what was written before, and appends entries up to this one. */
    private static void write(Disk disk, long through) throws StorageException {
        try (FileLog log = new FileLog(disk, OPTIONS, RandomGenerator.getDefault())) {
            long[] read = {0};
            long last = log.recover((sequence, payload) -> read[0] = sequence);
            assertThat(last).isEqualTo(read[0]);
            for (long sequence = last + 1; sequence <= through; sequence++) {
                log.append(sequence, ByteBuffer.allocate(5_000));
            }
        }
    }

    /** Shows the files that are there by other names; new ones have the names that they are given. */
    private record Renamed(Disk disk, UnaryOperator<String> name) implements Disk {

        @Override
        public String directory() {
            return disk.directory();
        }

        @Override
        public Lock lock() throws StorageException {
            return disk.lock();
        }

        @Override
        public List<String> list() throws StorageException {
            return disk.list().stream().map(name).toList();
        }

        @Override
        public DiskFile open(String shown) throws StorageException {
            return disk.open(disk.list().stream().filter(real -> name.apply(real).equals(shown)).findFirst()
                    .orElseThrow());
        }

        @Override
        public DiskFile create(String created) throws StorageException {
            return disk.create(created);
        }

        @Override
        public void syncDirectory() throws StorageException {
            disk.syncDirectory();
        }
    }
}
