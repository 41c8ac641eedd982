package io.headgate.autoscale.handover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.headgate.autoscale.control.ScalingSnapshot;
import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files through which the processes of one node share their scaling state. Each is named after the PID of a
 * replaced process, and has one writer at a time. None is synced, because none outlives a reboot usefully.
 */
public record HandoverDirectory(Path path) {
    /** The name has the version of the format. */
    private static final String DECISIONS = ".decisions-1.json";

    private static final String REPORT = ".report-1.json";
    private static final String OFFER = ".offer-1.json";

    /** Locked by the replaced process, so that even its crash is noticed. */
    private static final String LOCK = ".lock";

    /** Saves the decisions that a process serves by, before its successor has a configuration. */
    public void writeDecisions(long process, ScalingSnapshot decisions) throws IOException {
        write(process, DECISIONS, decisions);
    }

    /** Reads and deletes the saved decisions; null if there are none. */
    public @Nullable ScalingSnapshot takeDecisions(long process) throws IOException {
        ScalingSnapshot decisions = read(process, DECISIONS, ScalingSnapshot.class);
        Files.deleteIfExists(file(process, DECISIONS));
        return decisions;
    }

    void writeReport(long process, DrainReport report) throws IOException {
        write(process, REPORT, report);
    }

    @Nullable
    DrainReport readReport(long process) throws IOException {
        return read(process, REPORT, DrainReport.class);
    }

    void writeOffer(long process, PoolOffer offer) throws IOException {
        write(process, OFFER, offer);
    }

    @Nullable
    PoolOffer readOffer(long process) throws IOException {
        return read(process, OFFER, PoolOffer.class);
    }

    /** Marks a process as draining until the result is closed, or the process exits. */
    Closeable markDraining(long process) throws IOException {
        PrivateFiles.createDirectories(path);
        // An earlier process may have had the same PID.
        delete(process);
        FileChannel channel = PrivateFiles.open(file(process, LOCK), CREATE, WRITE);
        try {
            var _ = channel.lock();
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    boolean isDraining(long process) throws IOException {
        try (FileChannel channel = FileChannel.open(file(process, LOCK), WRITE)) {
            return channel.tryLock() == null;
        } catch (OverlappingFileLockException _) {
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Returns the processes that have left a report, including those that have exited since. */
    public List<Long> reporters() throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(REPORT))
                    .map(name -> name.substring(0, name.length() - REPORT.length()))
                    .filter(name -> name.matches("[0-9]{1,18}"))
                    .map(Long::valueOf)
                    .toList();
        }
    }

    void delete(long process) throws IOException {
        for (String suffix : List.of(DECISIONS, OFFER, LOCK, REPORT)) {
            Files.deleteIfExists(file(process, suffix));
        }
    }

    private Path file(long process, String suffix) {
        return path.resolve(process + suffix);
    }

    private void write(long process, String suffix, Object value) throws IOException {
        PrivateFiles.createDirectories(path);
        Path temporary = PrivateFiles.create(path, "next", ".tmp");
        try {
            Files.write(temporary, Json.line(value).getBytes(UTF_8));
            Files.move(temporary, file(process, suffix), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** A file that a power failure has damaged counts as missing. */
    private <T> @Nullable T read(long process, String suffix, Class<T> type) throws IOException {
        try {
            byte[] json = Files.readAllBytes(file(process, suffix));
            return Attempt.at(() -> Json.read(json, type)) instanceof Attempt.Made<T>(var value) ? value : null;
        } catch (NoSuchFileException _) {
            return null;
        }
    }
}
