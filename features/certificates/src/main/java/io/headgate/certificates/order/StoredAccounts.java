package io.headgate.certificates.order;

import io.headgate.fleet.sealed.EntryStorage.Entry;
import java.util.Optional;

/** Reads the public part of a stored account, for a command that has no sealing key. Stateless. */
public final class StoredAccounts {
    private static final EntryType<Stored.Registration> UNSEALED =
            new EntryType<>(EntryType.ACCOUNT.prefix(), Stored.Registration.class, /* needsSecret= */ false);

    private StoredAccounts() {}

    /** Returns the key of the entry of an {@link Issuer} with these ids. */
    public static String key(String caId, String accountId) {
        return UNSEALED.key(Digests.of(caId, accountId));
    }

    /**
     * Returns the account's URL; empty until it is registered.
     *
     * @throws IllegalStateException if the entry is damaged, or from a newer release
     */
    public static Optional<String> url(String key, String json) {
        return switch (EntryCodec.decode(UNSEALED, key, new Entry(json, /* secret= */ null))) {
            case EntryCodec.Decoded.Value(var value, var _) -> Optional.ofNullable(((Stored.Registration) value).url());
            case EntryCodec.Decoded.Unreadable(var message, var advice) ->
                throw new IllegalStateException(message + ". " + advice);
        };
    }
}
