package io.headgate.sql.differential;

import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.session.SessionClient;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlUser;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.store.EphemeralMember;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.MemberStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

/** Sessions that are spread over some engines, which share a store in memory. Confined to one thread. */
final class HeadgateSessions implements ConcurrentSessions {
    /** A session that waits for an advisory lock polls, with up to three pauses between its attempts. */
    private static final int PAUSES_AROUND_AN_ATTEMPT = 4;

    private record Session(SqlSession sql, SessionActivity activity, ExecutorService executor, String threadName) {}

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, EnginePair.TIMEOUT);
    private final List<SqlEngine> engines = new ArrayList<>();
    private final Map<Character, Session> sessions = new TreeMap<>();
    private final Map<Character, Future<StatementOutcome>> running = new TreeMap<>();

    /** The pauses of each thread since any statement started or ended. */
    private final Map<String, Integer> pauses = new ConcurrentHashMap<>();

    HeadgateSessions(int engineCount) {
        for (int i = 0; i < engineCount; i++) {
            engines.add(new SqlEngine(store, List::of, new PauseCounter(), _ -> true));
        }
    }

    private Session session(char name) {
        return sessions.computeIfAbsent(name, _ -> {
            SqlEngine engine = engines.get(sessions.size() % engines.size());
            SqlSession sql = engine.open(
                    new SqlUser("postgres", /* mayWrite= */ true, /* mayReadAll= */ true),
                    new SessionClient(name, /* address= */ null, _ -> {}, () -> {}));
            String threadName = "session-" + name;
            return new Session(
                    sql,
                    engine.sessions().find(name).orElseThrow(),
                    Executors.newSingleThreadExecutor(
                            Thread.ofPlatform().name(threadName).daemon().factory()),
                    threadName);
        });
    }

    @Override
    public StatementOutcome run(char session, String sql) {
        return HeadgateDatabase.run(session(session).sql(), new ScriptStep(sql));
    }

    @Override
    public void start(char name, ScriptStep step) {
        Session session = session(name);
        pauses.clear();
        running.put(name, session.executor().submit(() -> HeadgateDatabase.run(session.sql(), step)));
    }

    @Override
    public Map<Character, StatementOutcome> poll() {
        var ended = new HashMap<Character, StatementOutcome>();
        running.forEach((name, outcome) -> {
            if (outcome.isDone()) {
                ended.put(name, outcome.resultNow());
                pauses.clear();
            }
        });
        running.keySet().removeAll(ended.keySet());
        return ended;
    }

    /** The table's listing is atomic, and omits a wait from the moment of its grant, before the session wakes up. */
    @Override
    public boolean areBlocked(Set<Character> names) {
        if (!names.stream().allMatch(name -> session(name).activity().isWaitingForLock())) {
            return false;
        }
        var listing = (LockReply.Listing) store.lock(new LockCall.Inspect(LockCall.MAX_ENTRIES));
        return names.stream()
                .allMatch(name -> pauses.getOrDefault(session(name).threadName(), 0) >= PAUSES_AROUND_AN_ATTEMPT
                        || listing.entries().stream()
                                .anyMatch(entry -> entry.processId() == name && entry.awaitedModes() != 0));
    }

    @Override
    public void close() {
        running.keySet()
                .forEach(
                        name -> Objects.requireNonNull(sessions.get(name)).sql().cancel());
        sessions.values().forEach(session -> session.executor().close());
        sessions.values().forEach(session -> session.sql().close());
        engines.forEach(SqlEngine::close);
        store.close();
        member.close();
    }

    private final class PauseCounter implements SqlEnvironment {
        @Override
        public long nanoTime() {
            return REAL.nanoTime();
        }

        @Override
        public long wallMillis() {
            return REAL.wallMillis();
        }

        @Override
        public RandomGenerator random() {
            return REAL.random();
        }

        @Override
        public void pause(long nanos) {
            pauses.merge(Thread.currentThread().getName(), 1, Integer::sum);
            REAL.pause(nanos);
        }

        @Override
        public void await(Future<?> future, long nanos) {
            REAL.await(future, nanos);
        }

        @Override
        public Thread background(String name, Runnable task) {
            return REAL.background(name, task);
        }
    }
}
