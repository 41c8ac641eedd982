package io.headgate.replica.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.headgate.disk.DiskException;
import io.headgate.disk.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a disk-full error is recognized in the locale that the process was started with. */
@Tag("system-store")
final class ResourceShortageTest {
    @TempDir
    private Path folder;

    @Test
    void aFullDiskIsKnownInGerman() throws Exception {
        List<String> said = inGerman();
        if (said.getFirst().contains("No space left")) {
            abort("the C library has no German messages here");
        }
        assertThat(said).element(1).isEqualTo("FULL");
    }

    @Test
    void aLackOfDescriptorsIsNoFullDisk() {
        assertThat(ResourceShortage.of(new IOException("log-1: Too many open files")))
                .contains(ResourceShortage.DESCRIPTORS);
        assertThat(ResourceShortage.of(new IOException("No space left on device")))
                .contains(ResourceShortage.ROOM);
        assertThat(ResourceShortage.of(new IOException("Input/output error"))).isEmpty();
    }

    /** What {@link #main} prints in a process whose locale is made here, as the machine may have none. */
    private List<String> inGerman() throws IOException, InterruptedException {
        Path made = folder.resolve("localedef.log");
        String locale = folder.resolve("de_DE.UTF-8").toString();
        try {
            int exitCode = run(made, new ProcessBuilder("localedef", "-i", "de_DE", "-f", "UTF-8", locale));
            if (exitCode != 0) {
                abort("no German locale can be made here: " + Files.readString(made));
            }
        } catch (IOException missing) {
            abort("no German locale can be made here: " + missing.getMessage());
        }
        var process = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                ResourceShortageTest.class.getName(),
                folder.toString());
        process.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANGUAGE"));
        process.environment().put("LANG", "de_DE.UTF-8");
        process.environment().put("LOCPATH", folder.toString());
        process.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Path output = folder.resolve("output");
        assertThat(run(output, process)).as(Files.readString(output)).isZero();
        return Files.readAllLines(output);
    }

    private static int run(Path output, ProcessBuilder process) throws IOException, InterruptedException {
        return process.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
    }

    /** Writes to a full device; prints what the system says, and then what a member's disk makes of it. */
    public static void main(String[] arguments) throws IOException {
        Path device = Path.of("/dev/full");
        ByteBuffer text = ByteBuffer.wrap(new byte[] {1});
        try (FileChannel channel = FileChannel.open(device, StandardOpenOption.WRITE)) {
            channel.write(text);
        } catch (IOException full) {
            System.out.println(full.getMessage());
        }
        Path folder = Files.createDirectory(Path.of(arguments[0], "disk"));
        Files.createSymbolicLink(folder.resolve("full"), device);
        try (FileDisk disk = FileDisk.open(folder, Runnable::run)) {
            DiskFile file = disk.open("full");
            file.append(text.clear());
        } catch (DiskException known) {
            System.out.println(known.reason());
        } catch (UncheckedIOException unknown) {
            System.out.println("unknown: " + unknown.getMessage());
        }
    }
}
