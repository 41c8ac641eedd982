package io.headgate.sql;

import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.h2.message.DbException;
import org.h2.util.TimeZoneProvider;
import org.jspecify.annotations.Nullable;

/** A session: its settings, its transaction, and the library's database that follows them. Confined to one thread. */
final class ClientSession implements SqlSession, ShownTable.Asking {
    private final SqlEngine engine;
    private final SqlUser user;
    private final Settings settings = new Settings();
    private final Workspace workspace;
    private final Map<String, Long> lastNumbers = new HashMap<>();
    private final List<Savepoint> savepoints = new ArrayList<>();

    /** Written by the session's thread, read by whoever cancels. */
    private volatile @Nullable Planner planner;

    /** Between {@code BEGIN} and its end. */
    private boolean isInBlock;

    private boolean isFailed;
    private boolean isClosed;

    /** Whether the open transaction changes tables, after which something may be left to do. */
    private boolean hasChores;

    /** Of the transaction that is open, or of the next one. */
    private IsolationLevel level = IsolationLevel.STRICT;

    private boolean isReadOnly;
    private long statement = 1;

    /** What {@code SET LOCAL} has changed in this transaction, as it was before; null for what was not set. */
    private final Map<String, @Nullable String> outerSettings = new HashMap<>();

    /** Tables and sequences from this number on were made by the open transaction, and go with it. */
    private int firstNewId = Integer.MAX_VALUE;

    /** Of the statement that runs. */
    private List<Token> running = List.of();

    /** What tables are told of {@link #askedIn}, another object for each statement; null before the first. */
    private SystemTable.@Nullable Asked asked;

    private long askedIn;

    private record Savepoint(String name, int mark) {}

    ClientSession(SqlEngine engine, SqlUser user) {
        this.engine = engine;
        this.user = user;
        workspace = new Workspace(engine.store(), new Watch(engine.turns()), this::checkMayWrite);
    }

    @Override
    public Standing standing() {
        return isFailed ? Standing.FAILED : isInBlock ? Standing.IN_TRANSACTION : Standing.IDLE;
    }

    @Override
    public List<String> split(String text) {
        var statements = new ArrayList<String>();
        int from = 0;
        boolean isEmpty = true;
        for (Token token : Lexer.read(text)) {
            boolean isEnd = token.kind() == Token.Kind.END;
            if (isEnd || token.is(";")) {
                if (!isEmpty) {
                    statements.add(text.substring(from, token.from()));
                }
                from = token.to();
                isEmpty = true;
            } else {
                isEmpty = false;
            }
        }
        return statements;
    }

    @Override
    public SqlStatement prepare(String sql, List<@Nullable SqlType> parameterTypes) {
        List<Token> tokens = Lexer.read(sql);
        Control control = Control.read(new TokenReader(sql, tokens));
        if (control != null) {
            return new ControlStatement(this, control);
        }
        checkNotFailed();
        Token first = tokens.getFirst();
        if (first.is("create") || first.is("drop") || first.is("alter") || first.is("truncate")) {
            return new DefinitionStatement(this, DefinitionReader.read(new TokenReader(sql, tokens)));
        }
        if (first.is("explain")) {
            return ExplainStatement.read(this, new TokenReader(sql, tokens), parameterTypes);
        }
        if (first.is("analyze")) {
            return AnalyzeStatement.read(this, new TokenReader(sql, tokens));
        }
        if (first.is("copy")) {
            return CopyStatement.read(this, new TokenReader(sql, tokens));
        }
        if (first.kind() == Token.Kind.END) {
            return new ControlStatement(this, new Control.Nothing(""));
        }
        return new QueryStatement(this, tokens, parameterTypes);
    }

    @Override
    public void fail() {
        isFailed = isInBlock;
    }

    private void checkNotFailed() {
        if (isFailed) {
            throw new SqlRefused(
                    SqlState.FAILED_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
        }
    }

    @Override
    public @Nullable String setting(String name) {
        return settings.get(name);
    }

    @Override
    public long settingChanges() {
        return settings.changes();
    }

    Settings settings() {
        return settings;
    }

    ZoneId zone() {
        return ZoneId.of(String.valueOf(settings.get("TimeZone")));
    }

    SqlUser user() {
        return user;
    }

    Workspace workspace() {
        return workspace;
    }

    /** The library's database, which is made when it is first needed. */
    Planner planner() {
        Planner made = planner;
        if (made == null || made.isBroken()) {
            SqlEnvironment environment = engine.environment();
            var numbers = new RowNumbers(
                    environment::wallMillis, () -> environment.random().nextLong());
            made = new Planner(workspace, numbers, this::next, engine.words(), engine.tables(), this);
            made.session().setTimeZone(libraryZone());
            planner = made;
        }
        return made;
    }

    /** Zones that are an offset all year have many names, of which the library knows some. */
    private TimeZoneProvider libraryZone() {
        return TimeZoneProvider.ofId(zone().normalized().getId());
    }

    /** 0 for none. */
    private int wantedTimeoutMillis() {
        return Integer.parseInt(String.valueOf(settings.get("statement_timeout")));
    }

    private int timeoutMillis() {
        int wanted = wantedTimeoutMillis();
        return wanted == 0 ? SqlLimits.MAX_STATEMENT_MILLIS : Math.min(wanted, SqlLimits.MAX_STATEMENT_MILLIS);
    }

    @Override
    public GatheredIndex.Gathered gathered() {
        return workspace.gathered();
    }

    @Override
    public Meters meters() {
        return workspace.meters();
    }

    @Override
    public <T> T awaiting(Supplier<T> others) {
        return workspace.watch().awaiting(others);
    }

    private long next(Catalog.Sequence sequence) {
        checkMayWrite();
        long number = sequence.id() < firstNewId ? engine.sequences().next(sequence) : nextOfNew(sequence);
        lastNumbers.put(sequence.name(), number);
        return number;
    }

    /** Of a sequence that nobody else knows yet. Were its numbers taken for good, the next one of its id had them. */
    private long nextOfNew(Catalog.Sequence sequence) {
        Bytes key = Keys.sequence(sequence.id());
        Bytes held = workspace.get(key);
        long number = held == null ? sequence.start() : Long.parseLong(held.text());
        workspace.put(key, Bytes.of(Long.toString(number + sequence.increment())));
        return number;
    }

    /** The next number of a sequence, for {@code nextval}. */
    long next(String name) {
        Catalog.Sequence sequence = catalog().sequences().get(name);
        if (sequence == null) {
            throw new SqlRefused(SqlState.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist");
        }
        return next(sequence);
    }

    /** The number of a sequence that this session was given last, for {@code currval}. */
    long last(String name) {
        Long number = lastNumbers.get(name);
        if (number == null) {
            throw new SqlRefused(
                    SqlState.NOT_READY, "currval of sequence \"" + name + "\" is not yet defined in this session");
        }
        return number;
    }

    SqlFunction function(String name) {
        return engine.function(name);
    }

    @Override
    public List<TableShape> tables() {
        return look(() -> planner().shapes());
    }

    /** The tables that the open transaction sees. */
    Catalog catalog() {
        if (workspace.isOpen()) {
            return engine.catalog(workspace.getForUpdate(Keys.CATALOG));
        }
        return workspace.silence() == null ? Catalog.EMPTY : engine.lastCatalog();
    }

    /**
     * Does something that reads tables but changes none, in the open transaction if there is one. Without one it may
     * see them as they were a moment ago.
     */
    <T> T look(Supplier<T> body) {
        boolean isOwn = !workspace.isOpen();
        if (isOwn) {
            open(IsolationLevel.SERIALIZABLE);
        }
        try {
            planner().follow(catalog());
            return FunctionBridge.within(this, body);
        } catch (DbException e) {
            // Nobody knows which tables there are if none were seen before the store fell silent.
            Unavailable silence = workspace.silence();
            throw silence != null && Refusals.isOfUnknownTable(e) ? silence : e;
        } finally {
            if (isOwn) {
                workspace.rollback();
            }
        }
    }

    private void open(IsolationLevel at) {
        long past = Long.parseLong(String.valueOf(settings.get("headgate.revision")));
        if (!workspace.hasStore()) {
            return;
        }
        if (past == 0) {
            begin(at);
        } else {
            workspace.beginAt(past);
        }
        if (planner != null) {
            planner.touch();
        }
    }

    /** While the store does not answer, what the program itself knows can be asked all the same. */
    private void begin(IsolationLevel at) {
        Unavailable silence = engine.silence();
        if (silence == null) {
            try {
                workspace.begin(at);
                return;
            } catch (Unavailable e) {
                engine.missed(e);
                silence = e;
            }
        }
        workspace.goWithout(silence);
    }

    /**
     * Runs a statement in the open transaction, or in one of its own. If it fails, nothing of it is left. One by itself
     * that others were in the way of is run again: its client has seen nothing of it yet.
     */
    SqlAnswer run(Refusals refusals, Supplier<SqlAnswer> body) {
        for (int attempt = 1; ; attempt++) {
            try {
                return runOnce(refusals, body);
            } catch (SqlRefused refused) {
                if (isInBlock
                        || refused.state() != SqlState.SERIALIZATION_FAILURE
                        || attempt == SqlLimits.STATEMENT_ATTEMPTS) {
                    throw refused;
                }
                SqlEnvironment environment = engine.environment();
                environment.pause(environment.random().nextLong(1_000_000L << Math.min(attempt, 6)));
            }
        }
    }

    private SqlAnswer runOnce(Refusals refusals, Supplier<SqlAnswer> body) {
        try (Work work = begin()) {
            SqlAnswer answer = work.run(refusals, body);
            work.finish();
            return answer;
        }
    }

    /** Begins a statement. */
    Work begin() {
        checkNotFailed();
        statement++;
        return new Work();
    }

    /** A statement under way, in the open transaction or in one of its own. What does not finish leaves nothing. */
    final class Work implements AutoCloseable {
        private final int mark = workspace.mark();
        private boolean isOver;

        <T> T run(Refusals refusals, Supplier<T> part) {
            running = refusals.tokens();
            try {
                if (!workspace.isOpen()) {
                    open(level);
                }
                int timeoutMillis = timeoutMillis();
                try {
                    workspace.watch().begin(timeoutMillis);
                    Catalog seen = catalog();
                    if (!workspace.isChanged()) {
                        firstNewId = seen.nextId();
                    }
                    planner().follow(seen);
                    planner().recursion().begin(running);
                    // The library's own loops look at this; it also has them forget an old cancellation.
                    planner().session().setQueryTimeout(timeoutMillis);
                    T done = FunctionBridge.within(ClientSession.this, part);
                    planner().foreignKeys().check();
                    return done;
                } finally {
                    workspace.gathered().forget();
                    if (planner != null) {
                        planner.forgetShown();
                        planner.recursion().forget();
                    }
                    workspace.watch().end();
                }
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
                throw fail(refusals.of(thrown));
            }
        }

        void finish() {
            isOver = true;
            if (isInBlock) {
                if (savepoints.isEmpty()) {
                    workspace.forgetMarks();
                }
            } else {
                workspace.commit();
            }
        }

        /** Takes back what was done, and gives the reason back. */
        SqlRefused fail(SqlRefused reason) {
            close();
            return reason;
        }

        @Override
        public void close() {
            if (!isOver) {
                isOver = true;
                if (planner != null) {
                    planner.foreignKeys().forget();
                }
                if (isInBlock) {
                    workspace.undoTo(mark);
                    isFailed = true;
                } else {
                    workspace.rollback();
                }
            }
        }
    }

    /**
     * Does what a statement by itself has left to do. Of new indexes the client waits for the end; what was dropped
     * goes while it does something else.
     *
     * @param unfilled indexes that the statement has made and not filled
     */
    void finishChores(List<Catalog.Index> unfilled) {
        if (isInBlock) {
            hasChores = true;
        } else if (unfilled.isEmpty()) {
            lookAfterChores();
        } else {
            try {
                engine.chores(chores -> unfilled.forEach(index -> fill(chores, index)));
            } catch (Unavailable | RefusedException e) {
                // The statement is committed. What is left to do lies in the store, for whoever is there next.
                throw new Refusals(List.of(), /* translated= */ null).of(e);
            }
        }
    }

    /** Whoever cancels this, or whose time is over, has no index. */
    private void fill(Chores chores, Catalog.Index index) {
        Bytes chore = Keys.chore(index.id());
        Watch watch = workspace.watch();
        try {
            watch.begin(wantedTimeoutMillis() == 0 ? Integer.MAX_VALUE : wantedTimeoutMillis());
            chores.finish(chore, watch::check);
        } catch (SqlRefused refused) {
            if (chores.giveUp(chore)) {
                throw refused;
            }
        } finally {
            watch.end();
        }
        boolean isThere = look(() -> catalog().tables().values().stream()
                .flatMap(table -> table.indexes().stream())
                .anyMatch(each -> each.id() == index.id()));
        if (!isThere) {
            throw Chore.notUnique(index);
        }
    }

    /** For what takes several commits. */
    void checkOutsideOfBlock(String what) {
        if (isInBlock) {
            throw new SqlRefused(SqlState.ACTIVE_TRANSACTION, what + " cannot be made inside a transaction block");
        }
    }

    /** Whether {@code FOR UPDATE} counts as a write. The locks of a statement outside a block end with it. */
    boolean keepsLocks() {
        return isInBlock && !isReadOnly && user.mayWrite();
    }

    void checkMayWrite() {
        if (isReadOnly) {
            throw new SqlRefused(SqlState.READ_ONLY, "cannot change anything in a read-only transaction");
        }
        if (!user.mayWrite()) {
            throw new SqlRefused(SqlState.INSUFFICIENT_PRIVILEGE, "user \"" + user.name() + "\" may not change tables");
        }
        if (!workspace.hasStore()) {
            throw new SqlRefused(SqlState.NOT_SUPPORTED, "this node has no store, so it has no tables of your own");
        }
    }

    /** Carries out what concerns the session alone. */
    SqlAnswer control(Control control) {
        return switch (control) {
            case Control.Begin begin -> begin(begin);
            case Control.Commit _ -> end(/* isCommit= */ true);
            case Control.Rollback _ -> end(/* isCommit= */ false);
            case Control.Savepoint(var name) -> {
                checkInBlock("SAVEPOINT");
                savepoints.add(new Savepoint(name, workspace.mark()));
                yield Answers.done("SAVEPOINT");
            }
            case Control.Release(var name) -> {
                checkInBlock("RELEASE SAVEPOINT");
                int index = find(name);
                savepoints.subList(index, savepoints.size()).clear();
                yield Answers.done("RELEASE");
            }
            case Control.RollbackTo(var name) -> {
                int index = find(name);
                workspace.undoTo(savepoints.get(index).mark());
                if (planner != null) {
                    planner.touch();
                }
                savepoints.subList(index + 1, savepoints.size()).clear();
                isFailed = false;
                yield Answers.done("ROLLBACK");
            }
            case Control.Set(var name, var value, var isLocal) -> {
                set(name, value, isLocal);
                yield Answers.done("SET");
            }
            case Control.SetTransaction(var wanted, var isSession) -> {
                if (isSession) {
                    setDefaults(wanted);
                } else {
                    setTransaction(wanted);
                }
                yield Answers.done("SET");
            }
            case Control.ResetAll _ -> {
                resetSettings();
                yield Answers.done("RESET");
            }
            case Control.Deallocate(var name) -> {
                checkNotFailed();
                yield Answers.done(name == null ? "DEALLOCATE ALL" : "DEALLOCATE");
            }
            case Control.DiscardAll _ -> discardAll();
            case Control.Show(var name) -> show(name);
            case Control.Nothing(var tag) -> Answers.done(tag);
        };
    }

    /** Resets the session. Connection pools send this before they give a connection to another client. */
    private SqlAnswer discardAll() {
        checkNotFailed();
        if (isInBlock) {
            throw new SqlRefused(SqlState.ACTIVE_TRANSACTION, "DISCARD ALL cannot run inside a transaction block");
        }
        resetSettings();
        lastNumbers.clear();
        return Answers.done("DISCARD ALL");
    }

    private void resetSettings() {
        List.copyOf(settings.all().keySet()).forEach(this::reset);
    }

    private void reset(String name) {
        try {
            set(name, null);
        } catch (SqlRefused _) {
            // those that nobody can set are as they were
        }
    }

    private SqlAnswer begin(Control.Begin begin) {
        if (!isInBlock) {
            isInBlock = true;
            level = begin.level() == null ? sessionLevel() : begin.level();
            isReadOnly = begin.isReadOnly() == null ? isSessionReadOnly() : begin.isReadOnly();
        }
        return Answers.done("BEGIN");
    }

    private IsolationLevel sessionLevel() {
        return "serializable".equals(settings.get("default_transaction_isolation"))
                ? IsolationLevel.STRICT
                : IsolationLevel.SNAPSHOT;
    }

    private boolean isSessionReadOnly() {
        return "on".equals(settings.get("default_transaction_read_only"));
    }

    private SqlAnswer end(boolean isCommit) {
        boolean isCommitted = isCommit && !isFailed;
        boolean hadChores = hasChores;
        hasChores = false;
        isInBlock = false;
        isFailed = false;
        savepoints.clear();
        try {
            if (isCommitted) {
                workspace.commit();
            } else {
                workspace.rollback();
            }
        } finally {
            outerSettings.forEach(this::set);
            outerSettings.clear();
            useDefaults();
        }
        if (isCommitted && hadChores) {
            lookAfterChores();
        }
        return Answers.done(isCommitted ? "COMMIT" : "ROLLBACK");
    }

    private void useDefaults() {
        level = sessionLevel();
        isReadOnly = isSessionReadOnly();
    }

    /** What was dropped goes while the client does something else. */
    private void lookAfterChores() {
        try {
            engine.chores(_ -> {});
        } catch (Unavailable _) {
            // What is left to do lies in the store, for whoever is there next.
        }
    }

    private void checkInBlock(String what) {
        checkNotFailed();
        if (!isInBlock) {
            throw new SqlRefused(SqlState.NO_ACTIVE_TRANSACTION, what + " can only be used in transaction blocks");
        }
    }

    private int find(String name) {
        for (int i = savepoints.size() - 1; i >= 0; i--) {
            if (savepoints.get(i).name().equals(name)) {
                return i;
            }
        }
        throw new SqlRefused(SqlState.INVALID_SAVEPOINT, "savepoint \"" + name + "\" does not exist");
    }

    private void set(String name, @Nullable String value, boolean isLocal) {
        if (!isLocal) {
            set(name, value);
        } else if (isInBlock) {
            String before = settings.get(name);
            set(name, value);
            outerSettings.putIfAbsent(name, before);
        }
    }

    private void set(String name, @Nullable String value) {
        if (name.equalsIgnoreCase("headgate.revision") && workspace.isOpen()) {
            throw new SqlRefused(
                    SqlState.ACTIVE_TRANSACTION,
                    "headgate.revision must be set before the first query of a transaction");
        }
        settings.set(name, value);
        if (name.equalsIgnoreCase("TimeZone") && planner != null) {
            planner.session().setTimeZone(libraryZone());
        }
        if (!isInBlock) {
            useDefaults();
        }
    }

    private void setDefaults(Control.Begin wanted) {
        if (wanted.level() != null) {
            set("default_transaction_isolation", shown(wanted.level()));
        }
        if (wanted.isReadOnly() != null) {
            set("default_transaction_read_only", wanted.isReadOnly() ? "on" : "off");
        }
    }

    private void setTransaction(Control.Begin wanted) {
        if (wanted.level() != null && workspace.isOpen()) {
            throw new SqlRefused(
                    SqlState.ACTIVE_TRANSACTION, "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        }
        if (isInBlock) {
            level = wanted.level() == null ? level : wanted.level();
            isReadOnly = wanted.isReadOnly() == null ? isReadOnly : wanted.isReadOnly();
        }
    }

    private static String shown(IsolationLevel level) {
        return level == IsolationLevel.STRICT ? "serializable" : "repeatable read";
    }

    private SqlAnswer show(String name) {
        if (name.equals("all")) {
            List<List<@Nullable Object>> rows = new ArrayList<>();
            settings.all().forEach((key, value) -> rows.add(List.of(key, value)));
            return Answers.rows(rows, "SHOW");
        }
        String value = switch (name) {
            case "transaction_isolation" -> shown(level);
            case "transaction_read_only" -> isReadOnly ? "on" : "off";
            default -> settings.get(name);
        };
        if (value == null) {
            throw new SqlRefused(SqlState.UNDEFINED_OBJECT, "unrecognized configuration parameter \"" + name + "\"");
        }
        return Answers.rows(List.of(List.of(value)), "SHOW");
    }

    @Override
    public SystemTable.Asked asked() {
        SystemTable.Asked its = asked;
        if (its == null || askedIn != statement) {
            long past = Long.parseLong(String.valueOf(settings.get("headgate.revision")));
            Set<String> named =
                    running.stream().filter(Token::isName).map(Token::text).collect(Collectors.toSet());
            its = new SystemTable.Asked(user.name(), user.mayReadAll(), past, named, workspace.meters()::remark);
            asked = its;
            askedIn = statement;
        }
        return its;
    }

    @Override
    public long statement() {
        return statement;
    }

    @Override
    public void cancel() {
        workspace.watch().cancel();
        Planner running = planner;
        if (running != null) {
            running.session().cancel();
        }
    }

    @Override
    public void close() {
        workspace.rollback();
        Planner made = planner;
        if (made != null) {
            made.close();
            planner = null;
        }
        if (!isClosed) {
            isClosed = true;
            engine.closed();
        }
    }
}
