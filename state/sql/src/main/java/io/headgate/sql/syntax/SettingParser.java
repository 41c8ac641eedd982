package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.SessionStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses {@code SET}, {@code RESET} and {@code SHOW}. */
final class SettingParser {
    private SettingParser() {}

    static SessionStatement set(TokenCursor in) {
        if (!atPlainName(in) && in.accept("constraints")) {
            return new SessionStatement.SetConstraints(
                    in.accept("all") ? List.of() : in.list(TokenCursor::qualifiedName),
                    in.either("deferred", "immediate"));
        }
        boolean scoped = !atPlainName(in) && !in.at("session", "authorization") && !in.at("session", "characteristics");
        boolean local = scoped && in.acceptEither("local", "session");
        if (atPlainName(in)) {
            return plain(in, local);
        }
        if (in.at("transaction") || in.at("session", "characteristics")) {
            return transaction(in);
        }
        in.reject("SET CATALOG", "catalog");
        if (in.accept("time", "zone")) {
            return new SessionStatement.SetSetting("timezone", timeZone(in), local);
        }
        if (in.accept("schema")) {
            return new SessionStatement.SetSetting("search_path", List.of(in.string()), local);
        }
        if (in.accept("names")) {
            return new SessionStatement.SetSetting(
                    "client_encoding",
                    in.atStatementEnd() || in.accept("default") ? List.of() : List.of(in.string()),
                    local);
        }
        if (in.accept("role")) {
            return new SessionStatement.SetSetting("role", List.of(in.wordOrString()), local);
        }
        if (in.accept("session", "authorization")) {
            return new SessionStatement.SetSetting(
                    "session_authorization", in.accept("default") ? List.of() : List.of(in.wordOrString()), local);
        }
        if (in.accept("xml", "option")) {
            return new SessionStatement.SetSetting(
                    "xmloption", List.of(in.either("document", "content") ? "document" : "content"), local);
        }
        return plain(in, local);
    }

    /** Parses what follows {@code SHOW} or {@code RESET}, and returns null for {@code ALL}. */
    static @Nullable String name(TokenCursor in) {
        if (in.accept("time", "zone")) {
            return "timezone";
        }
        if (in.accept("transaction", "isolation", "level")) {
            return "transaction_isolation";
        }
        if (in.accept("session", "authorization")) {
            return "session_authorization";
        }
        return in.accept("all") ? null : String.join(".", in.dottedName());
    }

    private static boolean atPlainName(TokenCursor in) {
        return in.peek(1).is("=") || in.peek(1).is("to") || in.peek(1).is(".");
    }

    private static SessionStatement plain(TokenCursor in, boolean local) {
        String name = String.join(".", in.dottedName());
        in.reject("SET FROM CURRENT", "from", "current");
        in.either("to", "=");
        return new SessionStatement.SetSetting(
                name, in.accept("default") ? List.of() : in.list(TokenCursor::optionValue), local);
    }

    private static SessionStatement transaction(TokenCursor in) {
        boolean sessionDefault = in.accept("session", "characteristics", "as");
        in.expect("transaction");
        in.reject("SET TRANSACTION SNAPSHOT", "snapshot");
        if (in.atStatementEnd()) {
            throw in.syntaxError();
        }
        return new SessionStatement.SetTransaction(SessionParser.transactionModes(in), sessionDefault);
    }

    private static List<String> timeZone(TokenCursor in) {
        if (in.accept("default") || in.accept("local")) {
            return List.of();
        }
        if (!in.accept("interval")) {
            if (KeywordCategory.keywords().contains(in.word())) {
                throw in.syntaxError();
            }
            return List.of(in.optionValue());
        }
        String offset = in.string();
        // With HOUR alone, a bare number counts hours and minutes are dropped.
        if (in.at("hour") && !in.peek(1).is("to")) {
            in.next();
            offset =
                    offset.matches("\\s*[-+]?\\d+(:[\\d:]*)?\\s*") ? offset.replaceFirst(":.*", "") + " hours" : offset;
        } else {
            in.accept("hour", "to", "minute");
        }
        return List.of("INTERVAL '" + offset + "'");
    }
}
