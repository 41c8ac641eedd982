package io.headgate.configuration.compile;

import io.headgate.balance.CookieSecret;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Supplies the secrets that sign session persistence cookies. */
@FunctionalInterface
public interface PersistenceSecretSource {

    /**
     * Asked for only when a pool keeps its clients by cookie.
     *
     * @return gives the secrets that are good at the time, as {@link
     *     io.headgate.proxy.upstream.Pool.Persistence.SignedCookie} wants them
     * @throws IOException naming what is in the way
     */
    Supplier<List<CookieSecret>> secrets() throws IOException;

    /** Polls for new secrets, if this source is not notified of changes. Called periodically. */
    default void follow() {}

    /** One that never changes; of 32 bytes. */
    static PersistenceSecretSource lasting(byte[] bytes) {
        List<CookieSecret> secrets = List.of(CookieSecret.lasting(bytes));
        return () -> () -> secrets;
    }
}
