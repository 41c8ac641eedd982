package io.headgate.etcd.snapshot;

import static io.headgate.etcd.snapshot.EtcdBuckets.ascii;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.headgate.bbolt.BoltBucket;
import io.headgate.bbolt.BoltBucketWriter;
import io.headgate.bbolt.BoltEntry;
import io.headgate.bbolt.BoltWriter;
import io.headgate.etcd.AuthProto;
import io.headgate.store.auth.AuthRole;
import io.headgate.store.auth.AuthSecret;
import io.headgate.store.auth.AuthState;
import io.headgate.store.auth.AuthUser;
import io.headgate.store.auth.KeyPermission;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Converts between an {@link AuthState} and the buckets in which etcd keeps users, roles and the enabled flag. */
final class EtcdAuthBuckets {
    /** Bounds the heap that a bucket takes before {@link AuthState#of} checks the exact limit. */
    private static final long MAX_BUCKET_BYTES = 2L * AuthState.MAX_BYTES;

    private interface Decoder<T> {
        T decode(byte[] value) throws InvalidProtocolBufferException;
    }

    private EtcdAuthBuckets() {}

    /**
     * Reads the state. A database without users and roles gives {@link AuthState#INITIAL} whatever its auth revision,
     * so that it needs no newer cluster format.
     *
     * @throws EtcdSnapshotException if a record is corrupt or exceeds the store's limits
     */
    static AuthState read(BoltBucket root) {
        List<AuthUser> users = readAll(root, EtcdBuckets.USERS, EtcdAuthBuckets::user);
        List<AuthRole> roles = readAll(root, EtcdBuckets.ROLES, EtcdAuthBuckets::role);
        boolean isEnabled = field(root, EtcdBuckets.AUTH_ENABLED, 1)
                .map(value -> value.get() == 1)
                .orElse(false);
        if (!isEnabled && users.isEmpty() && roles.isEmpty()) {
            return AuthState.INITIAL;
        }
        long revision = field(root, EtcdBuckets.AUTH_REVISION, Long.BYTES)
                .map(ByteBuffer::getLong)
                .orElse(1L);
        try {
            return AuthState.of(isEnabled, Math.max(1, revision), users, roles);
        } catch (IllegalArgumentException e) {
            throw new EtcdSnapshotException(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<ByteBuffer> field(BoltBucket root, String name, int bytes) {
        Optional<BoltEntry> found = root.bucket(ascii(EtcdBuckets.AUTH)).flatMap(auth -> auth.entry(ascii(name)));
        return found.map(entry -> {
            if (entry.valueBytes() != bytes) {
                throw new EtcdSnapshotException(
                        entry.offset(), name + " has " + entry.valueBytes() + " bytes (expected: " + bytes + ")");
            }
            return ByteBuffer.wrap(entry.value());
        });
    }

    private static <T> List<T> readAll(BoltBucket root, String name, Decoder<T> decoder) {
        List<T> all = new ArrayList<>();
        long[] bytes = {0};
        root.bucket(ascii(name))
                .ifPresent(bucket -> bucket.forEach(entry -> {
                    bytes[0] += entry.valueBytes();
                    if (bytes[0] > MAX_BUCKET_BYTES) {
                        throw new EtcdSnapshotException(
                                entry.offset(),
                                name + " is too large (expected: at most " + AuthState.MAX_BYTES
                                        + " bytes of users and roles)");
                    }
                    try {
                        all.add(decoder.decode(entry.value()));
                    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                        throw new EtcdSnapshotException(
                                entry.offset(), "a record of " + name + " is corrupt: " + e.getMessage());
                    }
                }));
        return all;
    }

    private static AuthUser user(byte[] value) throws InvalidProtocolBufferException {
        AuthProto.User user = AuthProto.User.parseFrom(value);
        return new AuthUser(
                user.getName().toStringUtf8(),
                new AuthSecret(user.getPassword().toByteArray()),
                user.getOptions().getNoPassword(),
                /* passwordRevision= */ 1,
                user.getRolesList());
    }

    private static AuthRole role(byte[] value) throws InvalidProtocolBufferException {
        AuthProto.Role role = AuthProto.Role.parseFrom(value);
        List<KeyPermission> permissions = new ArrayList<>();
        for (AuthProto.Permission permission : role.getKeyPermissionList()) {
            KeyPermission.Type type = switch (permission.getPermType()) {
                case READ -> KeyPermission.Type.READ;
                case WRITE -> KeyPermission.Type.WRITE;
                case READWRITE -> KeyPermission.Type.READ_WRITE;
                case UNRECOGNIZED ->
                    throw new IllegalArgumentException(
                            "permission type " + permission.getPermTypeValue() + " (expected: 0..2)");
            };
            permissions.add(new KeyPermission(
                    type,
                    permission.getKey().toByteArray(),
                    permission.getRangeEnd().toByteArray()));
        }
        return new AuthRole(role.getName().toStringUtf8(), permissions);
    }

    /** Writes all three buckets. */
    static void write(AuthState state, BoltWriter file) throws IOException {
        BoltBucketWriter auth = file.bucket(ascii(EtcdBuckets.AUTH));
        auth.put(ascii(EtcdBuckets.AUTH_ENABLED), new byte[] {(byte) (state.isEnabled() ? 1 : 0)});
        auth.put(ascii(EtcdBuckets.AUTH_REVISION), EtcdBuckets.number(state.revision()));
        writeAll(file.bucket(ascii(EtcdBuckets.USERS)), state.users(), EtcdAuthBuckets::encode);
        writeAll(file.bucket(ascii(EtcdBuckets.ROLES)), state.roles(), EtcdAuthBuckets::encode);
    }

    /** Sorts again, because strings and their UTF-8 bytes have different orders. */
    private static <T> void writeAll(BoltBucketWriter bucket, Map<String, T> byName, Function<T, byte[]> encoder)
            throws IOException {
        var sorted = new TreeMap<byte[], T>(Arrays::compareUnsigned);
        byName.forEach((name, value) -> sorted.put(name.getBytes(StandardCharsets.UTF_8), value));
        for (Map.Entry<byte[], T> entry : sorted.entrySet()) {
            bucket.put(entry.getKey(), encoder.apply(entry.getValue()));
        }
    }

    private static byte[] encode(AuthUser user) {
        // etcd looks for a role by binary search in byte order.
        List<String> roles = user.roles().stream()
                .map(ByteString::copyFromUtf8)
                .sorted(ByteString.unsignedLexicographicalComparator())
                .map(ByteString::toStringUtf8)
                .toList();
        return AuthProto.User.newBuilder()
                .setName(ByteString.copyFromUtf8(user.name()))
                .setPassword(ByteString.copyFrom(user.passwordHash().reveal()))
                .addAllRoles(roles)
                .setOptions(AuthProto.UserAddOptions.newBuilder().setNoPassword(user.noPassword()))
                .build()
                .toByteArray();
    }

    private static byte[] encode(AuthRole role) {
        var encoded = AuthProto.Role.newBuilder().setName(ByteString.copyFromUtf8(role.name()));
        for (KeyPermission permission : role.permissions()) {
            encoded.addKeyPermissionBuilder()
                    .setPermType(
                            switch (permission.type()) {
                                case READ -> AuthProto.Permission.Type.READ;
                                case WRITE -> AuthProto.Permission.Type.WRITE;
                                case READ_WRITE -> AuthProto.Permission.Type.READWRITE;
                            })
                    .setKey(ByteString.copyFrom(permission.key()))
                    .setRangeEnd(ByteString.copyFrom(permission.rangeEnd()));
        }
        return encoded.build().toByteArray();
    }
}
