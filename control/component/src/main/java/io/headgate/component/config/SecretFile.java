package io.headgate.component.config;

import io.headgate.balance.CookieSecret;
import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.file.FileChangeDetector;
import io.headgate.fleet.secrets.FleetSecrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the secret of persistence cookies in the node's data directory, so that sticky sessions survive a restart. The
 * secret is generated on first use. A file that other users can read is rejected, because they could forge cookies.
 * After a rotation, earlier secrets are kept in a second file. Confined to one thread, except for the result of {@link
 * #secrets}.
 */
public final class SecretFile implements PersistenceSecretSource {
    private static final Logger LOG = LoggerFactory.getLogger(SecretFile.class);

    public static final String NAME = "persistence-secret";

    /** {@link FleetSecrets}, there once the secret was changed. */
    static final String ALL = "persistence-secrets.json";

    private static final int LENGTH = 32;

    private final Path folder;
    private final Consumer<FleetSecrets> changed;
    private final FileChangeDetector changeDetector = new FileChangeDetector();

    /** Null before it is wanted. Written by the one thread, read by any. */
    private volatile @Nullable List<CookieSecret> known;

    /** The same each time, so that a pool is the same as before. */
    private final Supplier<List<CookieSecret>> current = this::known;

    /**
     * Reads nothing yet.
     *
     * @param folder made when it is needed
     * @param changed told of others than at the start
     */
    public SecretFile(Path folder, Consumer<FleetSecrets> changed) {
        this.folder = folder;
        this.changed = changed;
    }

    /**
     * The folder for a node's data unless one is named: systemd's, else the XDG base directory specification's.
     *
     * @param environment of the process
     * @param home of the user
     */
    public static Path defaultDirectory(Map<String, String> environment, String home) {
        String bySystemd = environment.getOrDefault("STATE_DIRECTORY", "");
        if (!bySystemd.isEmpty()) {
            // systemd lists several as in a search path; the first is as good as any.
            return Path.of(bySystemd.split(":", 2)[0]);
        }
        String byXdg = environment.getOrDefault("XDG_STATE_HOME", "");
        return (byXdg.isEmpty() ? Path.of(home, ".local", "state") : Path.of(byXdg)).resolve("headgate");
    }

    @Override
    public Supplier<List<CookieSecret>> secrets() throws IOException {
        if (known == null) {
            Path file = folder.resolve(NAME);
            if (!Files.exists(file)) {
                create(file);
            }
            // Read back even if just made: of two nodes that start together the first one's file is both's.
            known = read().forCookies();
        }
        return current;
    }

    /** Returns the secrets, without generating one. */
    public Optional<FleetSecrets> find() throws IOException {
        return Files.exists(folder.resolve(NAME)) ? Optional.of(read()) : Optional.empty();
    }

    private List<CookieSecret> known() {
        return Objects.requireNonNull(known);
    }

    /** Takes over what {@link #change} has done, in whichever process. What cannot be read changes nothing. */
    @Override
    public void follow() {
        if (known == null || !changeDetector.haveChanged()) {
            return;
        }
        try {
            FleetSecrets now = read();
            known = now.forCookies();
            changed.accept(now);
        } catch (IOException e) {
            LOG.warn("{}; keeping the current secret for persistence cookies", ErrorText.of(e));
        }
    }

    /**
     * Changes them, for a node that runs with this folder, too. Gives what they are then.
     *
     * @throws IOException naming what is in the way; then nothing has changed
     */
    public FleetSecrets change(UnaryOperator<FleetSecrets> change) throws IOException {
        Path file = folder.resolve(NAME);
        if (!Files.exists(file)) {
            throw new IOException(
                    file + " does not exist. Use the data directory (headgate run --data) of a node that has"
                            + " signed cookies.");
        }
        FleetSecrets next = change.apply(read());
        // Should only the first be written, the secret is as it was.
        PrivateFiles.replaceFor(file, folder.resolve(ALL), Json.line(next).getBytes(StandardCharsets.UTF_8));
        PrivateFiles.replaceFor(file, file, next.used().bytes());
        return next;
    }

    private FleetSecrets read() throws IOException {
        Path file = folder.resolve(NAME);
        Path all = folder.resolve(ALL);
        changeDetector.forget();
        changeDetector.opening(file);
        changeDetector.opening(all);
        String used = HexFormat.of().formatHex(read(file));
        if (!Files.exists(all)) {
            return FleetSecrets.first(used);
        }
        checkPrivate(all);
        byte[] json = Files.readAllBytes(all);
        return switch (Attempt.at(() -> Json.read(json, FleetSecrets.class))) {
            case Attempt.Made<FleetSecrets>(var recorded) -> FleetSecrets.of(used, recorded);
            case Attempt.Failed<FleetSecrets>(var why) ->
                throw new IOException("cannot parse " + all + ": " + why
                        + ". Restore the file that headgate secret rotate wrote, or delete it.");
        };
    }

    private static byte[] read(Path file) throws IOException {
        checkPrivate(file);
        long length = Files.size(file);
        byte[] secret = length > LENGTH + 2 ? new byte[0] : withoutLineEnd(Files.readAllBytes(file));
        if (secret.length != LENGTH) {
            throw new IOException(file + ": " + length + " bytes (expected: " + LENGTH
                    + "). Delete the file to generate a new secret.");
        }
        return secret;
    }

    private static void checkPrivate(Path file) throws IOException {
        if (!PrivateFiles.isPrivate(file)) {
            throw new IOException(
                    file + " has permissions " + PosixFilePermissions.toString(PrivateFiles.permissions(file))
                            + " (expected: rw-------). If the secret has not leaked, run chmod 600 on it.");
        }
    }

    /** Strips the trailing line ending that an editor or a shell adds when the secret is copied. */
    private static byte[] withoutLineEnd(byte[] secret) {
        boolean hasLineEnd = secret.length > LENGTH
                && secret[secret.length - 1] == '\n'
                && (secret.length == LENGTH + 1 || secret[LENGTH] == '\r');
        return hasLineEnd ? Arrays.copyOf(secret, LENGTH) : secret;
    }

    /** Whole or not at all, and never over another: written beside, forced to the disk, linked to its name. */
    private void create(Path file) throws IOException {
        byte[] secret = new byte[LENGTH];
        new SecureRandom().nextBytes(secret);
        Path beside = PrivateFiles.writeBeside(file, secret);
        try {
            Files.createLink(file, beside);
        } catch (FileAlreadyExistsException _) {
            // Another node was first.
        } finally {
            Files.deleteIfExists(beside);
        }
        PrivateFiles.syncDirectory(folder.toAbsolutePath());
    }
}
