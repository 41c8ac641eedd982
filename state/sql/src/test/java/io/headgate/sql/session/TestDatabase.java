package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.spi.SystemTable;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An engine over a store in memory, and its clients. */
public final class TestDatabase implements AutoCloseable {
    private static final SqlUser ADMIN = new SqlUser("admin", /* mayWrite= */ true, /* mayReadAll= */ true);

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(5));
    private final SqlEngine engine;
    private final List<SqlEngine> otherNodes = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final Map<Client, SessionActivity> activities = new ConcurrentHashMap<>();
    private long lastSeed;

    public TestDatabase(SystemTable... tables) {
        engine = new SqlEngine(store, () -> List.of(tables));
    }

    public MemberStore store() {
        return store;
    }

    public SqlEngine engine() {
        return engine;
    }

    /** Returns a seed that no other node of this database has, so that their random identifiers differ. */
    public synchronized long newSeed() {
        return ++lastSeed;
    }

    /** Opens a session with all permissions, which is closed with the database. */
    public Client client() {
        return client(engine, ADMIN);
    }

    public synchronized Client client(SqlEngine node, SqlUser user) {
        List<SessionActivity> before = node.sessions().all();
        var client = new Client(node.open(user));
        clients.add(client);
        node.sessions().all().stream()
                .filter(activity -> !before.contains(activity))
                .forEach(activity -> activities.put(client, activity));
        return client;
    }

    /** Opens a session on a new node that uses a view of the store. */
    synchronized Client clientOn(Store view) {
        otherNodes.add(new SqlEngine(view, List::of));
        return client(otherNodes.getLast(), ADMIN);
    }

    /** Opens a session that waits for no row or table lock of another, so that only commits detect conflicts. */
    public Client clientWithOwnLocks() {
        return clientOn(InterceptedStore.withoutLocks(store));
    }

    /** Starts a statement on another thread, and returns when it has ended or is waiting for a lock. */
    public CompletableFuture<List<String>> start(Client client, String sql) {
        SessionActivity activity = Objects.requireNonNull(activities.get(client));
        var rows = CompletableFuture.supplyAsync(
                () -> client.run(sql), task -> Thread.ofPlatform().daemon().start(task));
        while (!rows.isDone() && !activity.isWaitingForLock()) {
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
            LockSupport.parkNanos(100_000);
        }
        return rows;
    }

    /** Runs statements and reads their whole results. */
    public record Client(SqlSession session) {
        /** Returns the rows in the text format, with values separated by bars. Parameters are sent as text. */
        public List<String> run(String sql, Object... parameters) {
            return run(session.prepare(sql, List.of()), parameters);
        }

        public List<String> run(SqlStatement statement, Object... parameters) {
            var texts = new ArrayList<@Nullable ByteBuffer>();
            for (Object parameter : parameters) {
                texts.add(StandardCharsets.UTF_8.encode(parameter.toString()));
            }
            var rows = new ArrayList<String>();
            try (SqlResult result =
                    statement.execute(Arrays.<@Nullable Object>asList(statement.decode(texts, _ -> false)))) {
                while (result.next()) {
                    rows.add(IntStream.range(0, result.columns().size())
                            .mapToObj(column -> text(result, column))
                            .collect(Collectors.joining("|")));
                }
            }
            return rows;
        }

        public String text(SqlResult result, int column) {
            Object value = result.value(column);
            return value == null
                    ? "null"
                    : result.columns().get(column).type().codec().format(value, session.values());
        }

        /** Runs a statement that must fail, and returns its SQLSTATE. */
        public SqlState failure(String sql) {
            SqlException error = catchThrowableOfType(SqlException.class, () -> run(sql));
            assertThat(error).as(sql).isNotNull();
            return error.state();
        }
    }

    /** Makes the store unavailable. */
    public void loseStore() {
        member.close();
    }

    @Override
    public synchronized void close() {
        clients.forEach(client -> client.session().close());
        otherNodes.forEach(SqlEngine::close);
        engine.close();
        store.close();
        member.close();
    }
}
