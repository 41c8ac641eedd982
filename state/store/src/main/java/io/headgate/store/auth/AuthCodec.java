package io.headgate.store.auth;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Encodes the values of this package for the log, the page file and backups. Part of cluster format 2.
 *
 * <pre>
 * change      kind  the components of its record, in order
 * kind        1 enable  2 disable  3 offer token key  4 add user  5 delete user  6 change password  7 grant role
 *             8 revoke role  9 add role  10 delete role  11 grant permission  12 revoke permission
 * principal   0 anonymous | 1 trusted | 2 certificate: user | 3 token: user  password revision
 * user        name  password hash  no password  password revision  roles
 * role        name  permissions
 * permission  type (0 read  1 write  2 both)  key  range end
 * </pre>
 *
 * <p>Kinds and flags take one byte, and revisions eight. Bytes, UTF-8 text and lists follow their count of four bytes.
 * Each value has one encoding, and the decoders throw {@link IllegalArgumentException} for any other input.
 */
public final class AuthCodec {
    private static final List<KeyPermission.Type> TYPES =
            List.of(KeyPermission.Type.READ, KeyPermission.Type.WRITE, KeyPermission.Type.READ_WRITE);

    private AuthCodec() {}

    public static byte[] encode(AuthChange change) {
        var out = new Output();
        return (switch (change) {
                    case AuthChange.Enable(var key) -> out.octet(1).secret(key);
                    case AuthChange.Disable _ -> out.octet(2);
                    case AuthChange.OfferTokenKey(var key) -> out.octet(3).secret(key);
                    case AuthChange.AddUser(var user, var hash, var noPassword) ->
                        out.octet(4).text(user).secret(hash).flag(noPassword);
                    case AuthChange.DeleteUser(var user) -> out.octet(5).text(user);
                    case AuthChange.ChangePassword(var user, var hash) ->
                        out.octet(6).text(user).secret(hash);
                    case AuthChange.GrantRole(var user, var role) ->
                        out.octet(7).text(user).text(role);
                    case AuthChange.RevokeRole(var user, var role) ->
                        out.octet(8).text(user).text(role);
                    case AuthChange.AddRole(var role) -> out.octet(9).text(role);
                    case AuthChange.DeleteRole(var role) -> out.octet(10).text(role);
                    case AuthChange.GrantPermission(var role, var permission) ->
                        out.octet(11).text(role).permission(permission);
                    case AuthChange.RevokePermission(var role, var permission) ->
                        out.octet(12).text(role).permission(permission);
                })
                .toArray();
    }

    public static AuthChange decodeChange(byte[] bytes) {
        return decode(bytes, "auth change", AuthCodec::encode, in -> switch (in.octet()) {
            case 1 -> new AuthChange.Enable(in.secret());
            case 2 -> new AuthChange.Disable();
            case 3 -> new AuthChange.OfferTokenKey(in.secret());
            case 4 -> new AuthChange.AddUser(in.text(), in.secret(), in.flag());
            case 5 -> new AuthChange.DeleteUser(in.text());
            case 6 -> new AuthChange.ChangePassword(in.text(), in.secret());
            case 7 -> new AuthChange.GrantRole(in.text(), in.text());
            case 8 -> new AuthChange.RevokeRole(in.text(), in.text());
            case 9 -> new AuthChange.AddRole(in.text());
            case 10 -> new AuthChange.DeleteRole(in.text());
            case 11 -> new AuthChange.GrantPermission(in.text(), in.permission());
            case 12 -> new AuthChange.RevokePermission(in.text(), in.permission());
            default -> throw new IllegalArgumentException("auth change: kind " + bytes[0] + " (expected: 1..12)");
        });
    }

    public static byte[] encode(AuthPrincipal principal) {
        var out = new Output();
        return (switch (principal) {
                    case AuthPrincipal.Anonymous _ -> out.octet(0);
                    case AuthPrincipal.Trusted _ -> out.octet(1);
                    case AuthPrincipal.CertificateHolder(var user) ->
                        out.octet(2).text(user);
                    case AuthPrincipal.TokenHolder(var user, var revision) ->
                        out.octet(3).text(user).number(revision);
                })
                .toArray();
    }

    public static AuthPrincipal decodePrincipal(byte[] bytes) {
        return decode(bytes, "principal", AuthCodec::encode, in -> switch (in.octet()) {
            case 0 -> AuthPrincipal.ANONYMOUS;
            case 1 -> AuthPrincipal.TRUSTED;
            case 2 -> new AuthPrincipal.CertificateHolder(in.text());
            case 3 -> new AuthPrincipal.TokenHolder(in.text(), in.number());
            default -> throw new IllegalArgumentException("principal: kind " + bytes[0] + " (expected: 0..3)");
        });
    }

    static byte[] encode(AuthUser user) {
        Output out = new Output().text(user.name()).secret(user.passwordHash()).flag(user.noPassword());
        out.number(user.passwordRevision()).count(user.roles().size());
        user.roles().forEach(out::text);
        return out.toArray();
    }

    static AuthUser decodeUser(byte[] bytes) {
        return decode(
                bytes,
                "user",
                (AuthUser user) -> encode(user),
                in -> new AuthUser(in.text(), in.secret(), in.flag(), in.number(), in.list(in::text)));
    }

    static byte[] encode(AuthRole role) {
        Output out = new Output().text(role.name()).count(role.permissions().size());
        role.permissions().forEach(out::permission);
        return out.toArray();
    }

    static AuthRole decodeRole(byte[] bytes) {
        return decode(
                bytes, "role", (AuthRole role) -> encode(role), in -> new AuthRole(in.text(), in.list(in::permission)));
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Encoding the result again finds trailing bytes, malformed text, unsorted lists and flags above 1. */
    private static <T> T decode(byte[] bytes, String what, Function<T, byte[]> encoder, Function<Input, T> decoder) {
        T value;
        try {
            value = decoder.apply(new Input(ByteBuffer.wrap(bytes)));
        } catch (BufferUnderflowException truncated) {
            throw new IllegalArgumentException(what + ": truncated after " + bytes.length + " bytes", truncated);
        }
        if (!Arrays.equals(encoder.apply(value), bytes)) {
            throw new IllegalArgumentException(what + ": not in its canonical encoding");
        }
        return value;
    }

    private static final class Output {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Output octet(int value) {
            bytes.write(value);
            return this;
        }

        Output flag(boolean value) {
            return octet(value ? 1 : 0);
        }

        Output count(int value) {
            return octet(value >>> 24).octet(value >>> 16).octet(value >>> 8).octet(value);
        }

        Output number(long value) {
            return count((int) (value >>> 32)).count((int) value);
        }

        Output bytes(byte[] value) {
            count(value.length);
            bytes.writeBytes(value);
            return this;
        }

        Output text(String value) {
            return bytes(utf8(value));
        }

        Output secret(AuthSecret value) {
            return bytes(value.reveal());
        }

        Output permission(KeyPermission value) {
            return octet(TYPES.indexOf(value.type())).bytes(value.key()).bytes(value.rangeEnd());
        }

        byte[] toArray() {
            return bytes.toByteArray();
        }
    }

    private record Input(ByteBuffer buffer) {
        int octet() {
            return buffer.get() & 0xff;
        }

        boolean flag() {
            return octet() != 0;
        }

        /** Each element takes at least one byte. */
        int count() {
            int count = buffer.getInt();
            if (count < 0 || count > buffer.remaining()) {
                throw new BufferUnderflowException();
            }
            return count;
        }

        long number() {
            return buffer.getLong();
        }

        byte[] bytes() {
            byte[] bytes = new byte[count()];
            buffer.get(bytes);
            return bytes;
        }

        String text() {
            return new String(bytes(), StandardCharsets.UTF_8);
        }

        AuthSecret secret() {
            return new AuthSecret(bytes());
        }

        KeyPermission permission() {
            int type = octet();
            if (type >= TYPES.size()) {
                throw new IllegalArgumentException("permission: type " + type + " (expected: 0..2)");
            }
            return new KeyPermission(TYPES.get(type), bytes(), bytes());
        }

        <T> List<T> list(Supplier<T> element) {
            var list = new ArrayList<T>();
            for (int left = count(); left > 0; left--) {
                list.add(element.get());
            }
            return list;
        }
    }
}
