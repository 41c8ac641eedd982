package io.headgate.store.auth;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Maps an {@link AuthState} to the keyed records that the page file and backups hold, so that a change rewrites only
 * the users and roles that it affects. {@link AuthState#INITIAL} has no records.
 *
 * <pre>
 * key       value
 * k         the token key, if there is one
 * r  name   a role, as {@link AuthCodec} writes it
 * s         enabled (1 byte)  revision (8 bytes)
 * u  name   a user
 * </pre>
 *
 * <p>An instance collects records and builds their state. It is confined to one thread.
 */
public final class AuthRecords {
    private static final String TOKEN_KEY = "k";
    private static final String ROLE = "r";
    private static final String STATUS = "s";
    private static final String USER = "u";
    private static final int STATUS_BYTES = 1 + Long.BYTES;

    private final List<AuthUser> users = new ArrayList<>();
    private final List<AuthRole> roles = new ArrayList<>();
    private boolean isEnabled = AuthState.INITIAL.isEnabled();
    private long revision = AuthState.INITIAL.revision();
    private AuthSecret tokenKey = AuthSecret.NONE;
    private long bytes;

    /** Returns all records of a state, by key. */
    public static NavigableMap<byte[], byte[]> of(AuthState state) {
        var records = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
        diff(AuthState.INITIAL, state, records::put, records::remove);
        return records;
    }

    /** Reports the records to put, and the keys to delete, that turn one state's records into another's. */
    public static void diff(
            AuthState before, AuthState after, BiConsumer<byte[], byte[]> put, Consumer<byte[]> delete) {
        if (!after.tokenKey().equals(before.tokenKey())) {
            if (after.tokenKey().isEmpty()) {
                delete.accept(AuthCodec.utf8(TOKEN_KEY));
            } else {
                put.accept(AuthCodec.utf8(TOKEN_KEY), after.tokenKey().reveal());
            }
        }
        diff(ROLE, before.roles(), after.roles(), AuthCodec::encode, put, delete);
        if (after.isEnabled() != before.isEnabled() || after.revision() != before.revision()) {
            var status = ByteBuffer.allocate(STATUS_BYTES).put((byte) (after.isEnabled() ? 1 : 0));
            put.accept(AuthCodec.utf8(STATUS), status.putLong(after.revision()).array());
        }
        diff(USER, before.users(), after.users(), AuthCodec::encode, put, delete);
    }

    private static <T> void diff(
            String prefix,
            Map<String, T> before,
            Map<String, T> after,
            Function<T, byte[]> encoder,
            BiConsumer<byte[], byte[]> put,
            Consumer<byte[]> delete) {
        for (String name : before.keySet()) {
            if (!after.containsKey(name)) {
                delete.accept(AuthCodec.utf8(prefix + name));
            }
        }
        after.forEach((name, value) -> {
            if (!value.equals(before.get(name))) {
                put.accept(AuthCodec.utf8(prefix + name), encoder.apply(value));
            }
        });
    }

    /**
     * Adds a record.
     *
     * @throws IllegalArgumentException if it is malformed, or the records exceed {@link AuthState#MAX_BYTES}
     */
    public void add(byte[] key, byte[] value) {
        switch (key.length == 0 ? "" : Character.toString(key[0] & 0xff)) {
            case TOKEN_KEY -> tokenKey = new AuthSecret(value);
            case ROLE -> roles.add(AuthCodec.decodeRole(counted(value)));
            case USER -> users.add(AuthCodec.decodeUser(counted(value)));
            case STATUS -> {
                if (value.length != STATUS_BYTES || (value[0] & ~1) != 0) {
                    throw new IllegalArgumentException("auth status: malformed (expected: a flag and a revision)");
                }
                isEnabled = value[0] == 1;
                revision = ByteBuffer.wrap(value).getLong(1);
            }
            default -> throw new IllegalArgumentException("auth record: unknown key (expected: k, r, s or u)");
        }
    }

    private byte[] counted(byte[] value) {
        bytes += value.length;
        if (bytes > AuthState.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "users and roles: " + bytes + " bytes (expected: at most " + AuthState.MAX_BYTES + ")");
        }
        return value;
    }

    /**
     * Returns the state of the records that were added.
     *
     * @throws IllegalArgumentException as {@link AuthState#of} does
     */
    public AuthState build() {
        return AuthState.of(isEnabled, revision, users, roles).withTokenKey(tokenKey);
    }
}
