package io.headgate.sql;

import io.headgate.store.IsolationLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A statement that concerns the session alone: its transactions and its settings. */
sealed interface Control {
    /** What is null is as the session has it. */
    record Begin(@Nullable IsolationLevel level, @Nullable Boolean isReadOnly) implements Control {}

    record Commit() implements Control {}

    record Rollback() implements Control {}

    record Savepoint(String name) implements Control {}

    record RollbackTo(String name) implements Control {}

    record Release(String name) implements Control {}

    /** {@code value} is null for the default; {@code isLocal} until the transaction ends. */
    record Set(String name, @Nullable String value, boolean isLocal) implements Control {}

    /** For all transactions to come, or for this one. */
    record SetTransaction(Begin wanted, boolean isSession) implements Control {}

    /** {@code name} is {@code all} for all of them. */
    record Show(String name) implements Control {}

    record ResetAll() implements Control {}

    /** {@code name} is null for {@code DEALLOCATE ALL}. */
    record Deallocate(@Nullable String name) implements Control {}

    record DiscardAll() implements Control {}

    /** A statement that has no effect here, such as {@code VACUUM}. */
    record Nothing(String tag) implements Control {}

    /** Reads one. Returns null if it is another kind of statement. */
    static @Nullable Control read(TokenReader in) {
        Token first = in.peek();
        if (first.kind() != Token.Kind.WORD) {
            return null;
        }
        Control read = switch (first.text()) {
            case "begin", "start" -> {
                in.next();
                in.accept("work");
                in.accept("transaction");
                yield begin(in);
            }
            case "commit", "end" -> {
                in.next();
                in.accept("work");
                in.accept("transaction");
                yield new Commit();
            }
            case "rollback", "abort" -> {
                in.next();
                in.accept("work");
                in.accept("transaction");
                if (in.accept("to")) {
                    in.accept("savepoint");
                    yield new RollbackTo(in.name());
                }
                yield new Rollback();
            }
            case "savepoint" -> {
                in.next();
                yield new Savepoint(in.name());
            }
            case "release" -> {
                in.next();
                in.accept("savepoint");
                yield new Release(in.name());
            }
            case "set" -> {
                in.next();
                yield set(in);
            }
            case "reset" -> {
                in.next();
                yield in.accept("all") ? new ResetAll() : new Set(settingName(in), null, /* isLocal= */ false);
            }
            case "show" -> {
                in.next();
                yield new Show(settingName(in));
            }
            case "deallocate" -> {
                in.next();
                if (in.peek(1).isName()) {
                    in.accept("prepare");
                }
                yield new Deallocate(in.accept("all") ? null : in.name());
            }
            case "discard" -> {
                in.next();
                if (in.accept("all")) {
                    yield new DiscardAll();
                }
                if (!in.isNext("plans") && !in.isNext("sequences") && !in.isNext("temp") && !in.isNext("temporary")) {
                    throw in.unexpected("ALL, PLANS, SEQUENCES or TEMP");
                }
                yield new Nothing("DISCARD " + in.next().text().toUpperCase(Locale.ROOT));
            }
            case "unlisten" -> {
                // Connection pools send it. Without LISTEN there is nothing to undo.
                in.next();
                if (!in.accept("*")) {
                    in.name();
                }
                yield new Nothing("UNLISTEN");
            }
            case "vacuum", "reindex" -> {
                while (!in.isAtEnd() && !in.isNext(";")) {
                    in.next();
                }
                yield new Nothing(first.text().toUpperCase(Locale.ROOT));
            }
            default -> null;
        };
        if (read != null) {
            in.expectEnd();
        }
        return read;
    }

    private static Begin begin(TokenReader in) {
        IsolationLevel level = null;
        Boolean isReadOnly = null;
        while (!in.isAtEnd() && !in.isNext(";")) {
            if (in.isNext("isolation")) {
                level = level(in);
            } else if (in.accept("read", "only")) {
                isReadOnly = true;
            } else if (in.accept("read", "write")) {
                isReadOnly = false;
            } else if (!in.accept("not", "deferrable") && !in.accept("deferrable") && !in.accept(",")) {
                throw in.unexpected("ISOLATION LEVEL, READ ONLY or READ WRITE");
            }
        }
        return new Begin(level, isReadOnly);
    }

    private static IsolationLevel level(TokenReader in) {
        in.expect("isolation", "level");
        if (in.accept("serializable")) {
            return IsolationLevel.STRICT;
        }
        if (in.accept("repeatable", "read") || in.accept("read", "committed") || in.accept("read", "uncommitted")) {
            return IsolationLevel.SNAPSHOT;
        }
        throw in.unexpected("SERIALIZABLE, REPEATABLE READ or READ COMMITTED");
    }

    private static Control set(TokenReader in) {
        boolean isSession = in.accept("session");
        boolean isLocal = in.accept("local");
        if ((isSession && in.accept("characteristics", "as", "transaction")) || in.accept("transaction")) {
            return new SetTransaction(begin(in), isSession);
        }
        if (in.accept("time", "zone")) {
            return new Set("TimeZone", value(in), isLocal);
        }
        if (in.accept("names")) {
            return new Set("client_encoding", value(in), isLocal);
        }
        String name = settingName(in);
        if (!in.accept("to")) {
            in.expect("=");
        }
        return new Set(name, value(in), isLocal);
    }

    private static String settingName(TokenReader in) {
        if (in.accept("transaction", "isolation", "level")) {
            return "transaction_isolation";
        }
        if (in.accept("time", "zone")) {
            return "TimeZone";
        }
        String name = in.name();
        return in.accept(".") ? name + "." + in.name() : name;
    }

    private static @Nullable String value(TokenReader in) {
        if (in.accept("default") || in.accept("local")) {
            return null;
        }
        List<String> values = new ArrayList<>();
        do {
            String sign = in.accept("-") ? "-" : "";
            in.accept("+");
            if (in.isAtEnd()) {
                throw in.unexpected("a value");
            }
            values.add(sign + in.next().text());
        } while (in.accept(","));
        return String.join(", ", values);
    }
}
