package io.headgate.sql.differential;

import io.headgate.sql.value.SqlLocale;
import io.headgate.testkit.PostgresPeer;
import java.io.IOException;
import java.util.UUID;

/** A new database in {@link PostgresPeer} with one session. Closing drops it. Confined to one thread. */
final class PostgresDatabase implements AutoCloseable {
    private final String name = "differential_" + UUID.randomUUID().toString().replace("-", "");
    private PostgresSocket session;

    PostgresDatabase() throws IOException {
        this(SqlLocale.C);
    }

    PostgresDatabase(SqlLocale locale) throws IOException {
        administer("CREATE DATABASE " + name + " TEMPLATE template0 ENCODING UTF8 LOCALE '" + locale.label() + "'");
        session = new PostgresSocket(name);
    }

    private static void administer(String sql) throws IOException {
        try (var admin = new PostgresSocket("postgres")) {
            admin.require("SET statement_timeout = 0");
            admin.require(sql);
        }
    }

    PostgresSocket session() {
        return session;
    }

    /** Opens another session, which the caller must close. */
    PostgresSocket connect() throws IOException {
        return new PostgresSocket(name);
    }

    void reconnect() throws IOException {
        session.close();
        session = new PostgresSocket(name);
    }

    @Override
    public void close() throws IOException {
        session.close();
        administer("DROP DATABASE " + name);
    }
}
