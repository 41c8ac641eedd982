package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.dnssec.ZoneKeys;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A zone's state with its private keys: the content of one stored entry.
 *
 * @param privateKeys one for each key of the state that is not foreign, in the same order
 */
public record KeyRing(KeyState state, List<SigningKey> privateKeys) {
    public KeyRing {
        privateKeys = List.copyOf(privateKeys);
        if (!privateKeys.stream().map(SigningKey::key).toList().equals(ownKeys(state))) {
            throw new IllegalArgumentException("the private keys of " + state.zone() + " do not match its state");
        }
    }

    static List<DnsKey> ownKeys(KeyState state) {
        return state.keysThat(entry -> entry.origin() != KeyEntry.Origin.FOREIGN);
    }

    /** Joins a state and the {@link #secret} that was stored with it. */
    public static KeyRing open(KeyState state, byte[] secret) throws GeneralSecurityException {
        ByteBuffer in = ByteBuffer.wrap(secret);
        List<SigningKey> keys = new ArrayList<>();
        try {
            boolean matches = in.get() == KeyState.FORMAT;
            for (DnsKey key : ownKeys(state)) {
                matches &= in.getChar() == key.tag();
                byte[] pkcs8 = new byte[in.getChar()];
                in.get(pkcs8);
                keys.add(SigningKey.of(key, pkcs8));
            }
            if (!matches || in.hasRemaining()) {
                throw new GeneralSecurityException("the private keys of " + state.zone() + " belong to another state");
            }
        } catch (BufferUnderflowException e) {
            throw new GeneralSecurityException("the private keys of " + state.zone() + " are incomplete", e);
        }
        return new KeyRing(state, keys);
    }

    /**
     * Returns the private keys, unencrypted: one octet for the format, then each key's tag and length in 16 bits each,
     * and its PKCS #8 form.
     */
    public byte[] secret() {
        int octets =
                privateKeys.stream().mapToInt(key -> 4 + key.pkcs8().length).sum();
        ByteBuffer out = ByteBuffer.allocate(1 + octets).put((byte) KeyState.FORMAT);
        for (SigningKey key : privateKeys) {
            byte[] pkcs8 = key.pkcs8();
            out.putChar((char) key.tag()).putChar((char) pkcs8.length).put(pkcs8);
        }
        return out.array();
    }

    /** Returns the keys to serve, or nothing for an unsigned zone. The result does not depend on the time. */
    public Optional<ZoneKeys> zoneKeys() {
        if (state.phase() == KeyPhase.UNSIGNED) {
            return Optional.empty();
        }
        return Optional.of(new ZoneKeys(
                state.apex(),
                state.settings().keyTtlSeconds(),
                state.keysThat(KeyEntry::published),
                signers(KeyEntry::signsKeys),
                signers(KeyEntry::signsZone),
                state.offered(),
                state.unsigning()));
    }

    private List<SigningKey> signers(Predicate<KeyEntry> use) {
        List<DnsKey> used = state.keysThat(use);
        return privateKeys.stream().filter(key -> used.contains(key.key())).toList();
    }
}
