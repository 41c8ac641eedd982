package io.headgate.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads trusted CA certificates from a PEM file or from the system's trust store. Wherever a CA file can be configured,
 * the name {@code system} selects the system's; a file of that name is written {@code ./system}.
 */
public final class TrustedCas {
    /** Names those of the machine. */
    public static final Path SYSTEM = Path.of("system");

    private static final SystemTrustStore OF_MACHINE =
            SystemTrustStore.of(System.getenv(), System.getProperty("os.name", ""));

    private TrustedCas() {}

    /**
     * Reads them as they are now.
     *
     * @param named a PEM file, or {@link #SYSTEM}
     * @throws IOException naming the file that is not what it should be, or where the machine's were looked for
     */
    public static PemFile read(Path named) throws IOException {
        return named.equals(SYSTEM) ? OF_MACHINE.read() : PemFile.read(named);
    }

    /**
     * The file by which a renewal is seen.
     *
     * @param named as for {@link #read}
     * @return null if the machine keeps them in no file
     * @throws IOException if the machine has none
     */
    public static @Nullable Path file(Path named) throws IOException {
        return named.equals(SYSTEM) ? OF_MACHINE.file() : named;
    }

    /**
     * Where this machine may keep its own, in the order in which they are looked for; empty if it has no file of them.
     */
    public static List<Path> systemFiles() {
        return OF_MACHINE.files();
    }
}
