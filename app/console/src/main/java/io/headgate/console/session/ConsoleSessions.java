package io.headgate.console.session;

import io.headgate.base.DurableFiles;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * The sessions of one node's console. They are saved in a file, so that they outlast a restart and a handover. It holds
 * only hashes of their secrets. Guarded by this object's monitor.
 */
public final class ConsoleSessions {
    private static final Logger log = LoggerFactory.getLogger(ConsoleSessions.class);

    /** One user's oldest session ends when this is exceeded, so that no user can displace the others. */
    static final int MAX_PER_USER = 50;

    private static final int MAX_SESSIONS = 2_000;
    private static final int SECRET_BYTES = 32;

    private final Path file;
    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();

    /** By the hash of their secrets, oldest first. */
    private final SequencedMap<String, Entry> sessions = new LinkedHashMap<>();

    /** The two secrets of a session. */
    record Secrets(String cookie, String key) {
        private String hash() {
            return AdminConfig.Token.hash(cookie + " " + key);
        }
    }

    /**
     * An authenticated user.
     *
     * @param credential identifies what has authenticated the user. The session ends when the configuration loses it.
     */
    record Identity(String name, AdminRole role, String credential) {}

    record Entry(String hash, Identity identity, long expiresMillis) {
        Entry {
            Objects.requireNonNull(identity);
        }
    }

    /** The content of the file. */
    record Saved(int version, List<Entry> sessions) {
        static final int VERSION = 1;

        Saved {
            sessions = List.copyOf(sessions);
        }
    }

    /** Loads the sessions. Those of an unreadable file have ended. */
    public ConsoleSessions(Path file, InstantSource clock) {
        this.file = file;
        this.clock = clock;
        try {
            Saved saved = Json.read(Files.readAllBytes(file), Saved.class);
            if (saved != null && saved.version == Saved.VERSION) {
                saved.sessions.forEach(entry -> sessions.put(entry.hash, entry));
            }
        } catch (NoSuchFileException _) {
            // There has been no sign-in yet.
        } catch (IOException | JacksonException e) {
            log.warn("console: cannot read {}, so users have to sign in again: {}", file, ErrorText.of(file, e));
        }
    }

    synchronized Secrets open(Identity identity, Duration lifetime) {
        sessions.values().removeIf(this::hasExpired);
        List<Entry> own = sessions.values().stream()
                .filter(entry -> entry.identity.name.equals(identity.name))
                .toList();
        if (own.size() >= MAX_PER_USER) {
            sessions.remove(own.getFirst().hash);
        } else if (sessions.size() >= MAX_SESSIONS) {
            sessions.pollFirstEntry();
        }
        var secrets = new Secrets(newSecret(), newSecret());
        sessions.put(secrets.hash(), new Entry(secrets.hash(), identity, clock.millis() + lifetime.toMillis()));
        save();
        return secrets;
    }

    private String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private boolean hasExpired(Entry entry) {
        return entry.expiresMillis <= clock.millis();
    }

    synchronized Optional<Identity> find(Secrets secrets) {
        return Optional.ofNullable(sessions.get(secrets.hash()))
                .filter(entry -> !hasExpired(entry))
                .map(Entry::identity);
    }

    synchronized void close(Secrets secrets) {
        if (sessions.remove(secrets.hash()) != null) {
            save();
        }
    }

    /** Ends the sessions whose credential is not among these. */
    synchronized void retain(Set<String> credentials) {
        if (sessions.values().removeIf(entry -> !credentials.contains(entry.identity.credential))) {
            save();
        }
    }

    public synchronized long count() {
        return sessions.values().stream().filter(entry -> !hasExpired(entry)).count();
    }

    private void save() {
        try {
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            DurableFiles.replaceTarget(file, Json.line(new Saved(Saved.VERSION, List.copyOf(sessions.values()))));
        } catch (IOException e) {
            log.warn(
                    "console: cannot write {}, so a restart undoes this sign-in or sign-out: {}",
                    file,
                    ErrorText.of(file, e));
        }
    }
}
