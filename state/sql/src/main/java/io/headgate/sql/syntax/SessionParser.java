package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SessionStatement.Direction;
import io.headgate.sql.syntax.tree.SessionStatement.Isolation;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.TypeName;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;

/** Parses the statements on transactions, prepared statements and cursors. Each method starts after the first word. */
final class SessionParser {
    private static final List<String> LOCK_MODES = List.of(
            "access share",
            "access exclusive",
            "row share",
            "row exclusive",
            "share update exclusive",
            "share row exclusive",
            "share",
            "exclusive");

    private SessionParser() {}

    static SessionStatement begin(TokenCursor in) {
        in.acceptEither("work", "transaction");
        return new SessionStatement.Begin(transactionModes(in), false);
    }

    static SessionStatement start(TokenCursor in) {
        in.expect("transaction");
        return new SessionStatement.Begin(transactionModes(in), true);
    }

    static SessionStatement commit(TokenCursor in) {
        in.reject("two-phase commit", "prepared");
        in.acceptEither("work", "transaction");
        return new SessionStatement.Commit(chain(in));
    }

    static SessionStatement rollback(TokenCursor in) {
        in.reject("two-phase commit", "prepared");
        in.acceptEither("work", "transaction");
        return in.accept("to")
                ? new SessionStatement.RollbackTo(nameAfter(in, "savepoint"))
                : new SessionStatement.Rollback(chain(in));
    }

    /** Consumes a name, and before it an optional word that can also be the name. */
    static String nameAfter(TokenCursor in, String optionalWord) {
        return in.accept(optionalWord) && in.atStatementEnd() ? optionalWord : in.name();
    }

    static SessionStatement.TransactionModes transactionModes(TokenCursor in) {
        Isolation isolation = null;
        Boolean readOnly = null;
        Boolean deferrable = null;
        for (boolean more = !in.atStatementEnd(); more; more = in.accept(",") || !in.atStatementEnd()) {
            if (in.accept("isolation", "level")) {
                isolation = in.expectOneOf(Isolation.values());
            } else if (in.accept("read")) {
                readOnly = in.either("only", "write");
            } else {
                deferrable = !in.accept("not");
                in.expect("deferrable");
            }
        }
        return new SessionStatement.TransactionModes(isolation, readOnly, deferrable);
    }

    static SessionStatement prepare(TokenCursor in, int position) {
        if (in.at("transaction") && in.peek(1).kind() == SqlToken.Kind.STRING) {
            throw in.unsupported("two-phase commit");
        }
        String name = in.name();
        List<TypeName> types = in.at("(") ? in.parenthesizedList(TypeParser::type) : List.of();
        in.expect("as");
        if (!(SelectParser.statement(in) instanceof SqlQuery query)) {
            throw in.unsupported("PREPARE of SELECT INTO");
        }
        return new SessionStatement.Prepare(name, types, query, in.textFrom(position));
    }

    static SessionStatement.Execute execute(TokenCursor in) {
        return new SessionStatement.Execute(
                in.name(), in.at("(") ? in.parenthesizedList(ExpressionParser::expression) : List.of());
    }

    static SessionStatement deallocate(TokenCursor in) {
        return new SessionStatement.Deallocate(
                in.accept("all") || in.accept("prepare", "all") ? null : nameAfter(in, "prepare"));
    }

    static SessionStatement declare(TokenCursor in) {
        String name = in.name();
        var options = new HashSet<String>();
        while (!in.accept("cursor")) {
            if (in.accept("no", "scroll")) {
                options.add("no scroll");
            } else if (in.at("scroll") || in.at("binary") || in.at("asensitive") || in.at("insensitive")) {
                options.add(in.label());
            } else {
                throw in.syntaxError();
            }
        }
        if (options.containsAll(List.of("scroll", "no scroll"))
                || options.containsAll(List.of("asensitive", "insensitive"))) {
            throw new SqlException(SqlState.INVALID_CURSOR_DEFINITION, "the options of the cursor conflict");
        }
        Boolean scroll =
                (options.contains("scroll") || options.contains("no scroll")) ? options.contains("scroll") : null;
        boolean hold = !in.accept("without", "hold") && in.accept("with", "hold");
        in.expect("for");
        return new SessionStatement.DeclareCursor(
                name, options.contains("binary"), scroll, hold, SelectParser.select(in));
    }

    static SessionStatement fetch(TokenCursor in, boolean move) {
        Direction direction = Direction.FORWARD;
        long count = 1;
        boolean onlyName = in.peek(1).is(";") || in.peek(1).kind() == SqlToken.Kind.END;
        if (onlyName || in.accept("next")) {
            direction = Direction.FORWARD;
        } else if (in.accept("prior")) {
            direction = Direction.BACKWARD;
        } else if (in.at("first") || in.at("last")) {
            direction = Direction.ABSOLUTE;
            count = in.either("first", "last") ? 1 : -1;
        } else {
            direction = Objects.requireNonNullElse(in.acceptOneOf(Direction.values()), direction);
            if (direction == Direction.ABSOLUTE || direction == Direction.RELATIVE || in.atSignedNumber()) {
                count = in.signedInteger();
            } else if (in.accept("all")) {
                count = Long.MAX_VALUE;
            }
        }
        in.acceptEither("from", "in");
        return new SessionStatement.Fetch(in.name(), direction, count, move);
    }

    static SessionStatement discard(TokenCursor in) {
        return new SessionStatement.Discard(
                in.accept("temporary")
                        ? SessionStatement.DiscardTarget.TEMP
                        : in.expectOneOf(SessionStatement.DiscardTarget.values()));
    }

    static SessionStatement lock(TokenCursor in) {
        in.accept("table");
        return new SessionStatement.LockTables(
                in.list(TokenCursor::relation),
                in.accept("in") ? lockMode(in) : "access exclusive",
                in.accept("nowait"));
    }

    static SessionStatement unlisten(TokenCursor in) {
        if (!in.accept("*")) {
            in.name();
        }
        return new SessionStatement.Unlisten();
    }

    private static String lockMode(TokenCursor in) {
        for (String mode : LOCK_MODES) {
            if (in.accept(mode.split(" ", -1))) {
                in.expect("mode");
                return mode;
            }
        }
        throw in.syntaxError();
    }

    private static boolean chain(TokenCursor in) {
        return !in.accept("and", "no", "chain") && in.accept("and", "chain");
    }
}
