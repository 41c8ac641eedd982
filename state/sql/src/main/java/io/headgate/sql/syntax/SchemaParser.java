package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.IndexElement;
import io.headgate.sql.syntax.tree.ParsedStatement;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SchemaStatement.AbsentKind;
import io.headgate.sql.syntax.tree.SchemaStatement.ObjectKind;
import io.headgate.sql.syntax.tree.SchemaStatement.Persistence;
import io.headgate.sql.syntax.tree.SourceExpression;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.StatementOption;
import io.headgate.sql.syntax.tree.TypeName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Parses {@code CREATE}, {@code DROP}, {@code COMMENT} and the statements that maintain tables. */
final class SchemaParser {
    /** The first words of PostgreSQL's other kinds of objects. */
    private static final Set<String> UNSUPPORTED_OBJECTS = KeywordCategory.words("""
            access aggregate assertion cast collation constraint conversion database default domain event extension
            foreign function group language large materialized operator owned policy procedural procedure publication
            role routine rule server statistics subscription system tablespace text transform trigger trusted user""");

    /** The words that continue the names of those kinds. */
    private static final Set<String> SECOND_WORDS =
            KeywordCategory.words("method trigger privileges conversion table data language object view search");

    private static final Set<String> VACUUM_OPTIONS = KeywordCategory.words("""
            analyze verbose skip_locked freeze full disable_page_skipping index_cleanup process_toast truncate
            parallel""");
    private static final int MAX_VACUUM_WORKERS = 1024;

    private static final Set<String> PARAMETER_MODES = KeywordCategory.words("in out inout variadic");

    private SchemaParser() {}

    static ParsedStatement create(TokenCursor in) {
        boolean orReplace = in.accept("or", "replace");
        Persistence persistence = TableParser.persistence(in);
        if (in.at("view") || in.at("recursive")) {
            return view(in, orReplace, persistence);
        }
        if (!orReplace && persistence == Persistence.PERMANENT && in.accept("extension", "if", "not", "exists")) {
            return extension(in);
        }
        rejectUnsupportedObject(in, "CREATE");
        if (orReplace) {
            throw in.syntaxError();
        }
        if (in.accept("table")) {
            return TableParser.create(in, persistence);
        }
        if (in.accept("sequence")) {
            boolean ifNotExists = in.accept("if", "not", "exists");
            return new SchemaStatement.CreateSequence(
                    in.qualifiedName(), persistence, ifNotExists, OptionParser.sequenceOptions(in));
        }
        if (persistence != Persistence.PERMANENT) {
            throw in.syntaxError();
        }
        return in.accept("schema") ? schema(in) : in.accept("type") ? enumType(in) : index(in);
    }

    /** Accepts the extension that every database of PostgreSQL has, which the schema files of Rails request. */
    private static SchemaStatement extension(TokenCursor in) {
        String name = in.name();
        if (!name.equals("plpgsql")) {
            throw in.unsupported("extension \"" + name + "\"");
        }
        in.accept("with");
        if (in.accept("schema")) {
            in.name();
        }
        in.reject("CREATE EXTENSION with VERSION", "version");
        in.accept("cascade");
        return new SchemaStatement.KeepExtension(name);
    }

    static SchemaStatement drop(TokenCursor in) {
        AbsentKind absent = in.acceptOneOf(AbsentKind.values());
        if (absent != null) {
            return dropAbsent(in, absent);
        }
        ObjectKind kind = objectKind(in, "DROP");
        boolean concurrently = kind == ObjectKind.INDEX && in.accept("concurrently");
        boolean ifExists = in.accept("if", "exists");
        return new SchemaStatement.Drop(kind, in.list(_ -> objectName(in, kind)), ifExists, cascade(in), concurrently);
    }

    private static SchemaStatement dropAbsent(TokenCursor in, AbsentKind kind) {
        if (!in.accept("if", "exists")) {
            throw in.unsupported("DROP " + kind.sqlName());
        }
        List<QualifiedName> names = switch (kind) {
            case TRIGGER, POLICY -> {
                QualifiedName name = QualifiedName.of(in.name(), in.position());
                in.expect("on");
                in.qualifiedName();
                yield List.of(name);
            }
            case FUNCTION, PROCEDURE -> in.list(SchemaParser::routine);
            case EXTENSION -> in.list(_ -> QualifiedName.of(in.name(), in.position()));
            case DOMAIN -> in.list(_ -> objectName(in, ObjectKind.TYPE));
            case MATERIALIZED_VIEW -> in.list(TokenCursor::qualifiedName);
        };
        cascade(in);
        return new SchemaStatement.DropAbsent(kind, names);
    }

    /** Consumes the signature of a function or procedure, and returns its name. */
    private static QualifiedName routine(TokenCursor in) {
        QualifiedName name = in.qualifiedName();
        if (!in.accept("(", ")") && in.at("(")) {
            in.parenthesizedList(SchemaParser::parameterType);
        }
        return name;
    }

    private static TypeName parameterType(TokenCursor in) {
        if (PARAMETER_MODES.contains(in.word())) {
            in.next();
        }
        // If another type follows, this is the parameter's name.
        int nameEnd = in.atTypeOrFunctionName() ? in.peek().end() : -1;
        TypeName first = TypeParser.type(in);
        if (in.at(",") || in.at(")")) {
            return first;
        }
        if (in.consumedEnd() != nameEnd && !in.at("%")) {
            throw in.syntaxError();
        }
        if (PARAMETER_MODES.contains(in.word()) || in.at("%")) {
            throw in.unsupported("%TYPE, or a parameter's mode after its name");
        }
        return TypeParser.type(in);
    }

    static SchemaStatement truncate(TokenCursor in) {
        in.accept("table");
        List<QualifiedName> tables = in.list(TokenCursor::relation);
        boolean restart = !in.accept("continue", "identity") && in.accept("restart", "identity");
        return new SchemaStatement.Truncate(tables, restart, cascade(in));
    }

    static SchemaStatement comment(TokenCursor in) {
        in.expect("on");
        if (in.accept("column")) {
            int position = in.position();
            List<String> parts = in.dottedName();
            return new SchemaStatement.CommentOnColumn(
                    OptionParser.tableOfColumn(parts, position), parts.getLast(), commentText(in));
        }
        if (in.accept("constraint")) {
            String name = in.name();
            in.expect("on");
            if (in.at("domain") && !in.peek(1).is("is") && !in.peek(1).is(".")) {
                throw in.unsupported("a domain");
            }
            return new SchemaStatement.CommentOnConstraint(in.qualifiedName(), name, commentText(in));
        }
        ObjectKind kind = objectKind(in, "COMMENT ON");
        return new SchemaStatement.Comment(kind, objectName(in, kind), commentText(in));
    }

    /** Parses what follows {@code VACUUM} or {@code ANALYZE}. Only the option {@code ANALYZE} has an effect. */
    static SchemaStatement analyze(TokenCursor in, boolean vacuum) {
        boolean analyze = !vacuum;
        if (in.at("(")) {
            analyze |= analyzeOptions(in, vacuum).contains("analyze");
        } else if (vacuum) {
            in.accept("full");
            in.accept("freeze");
            in.accept("verbose");
            analyze = in.accept("analyze") || in.accept("analyse");
        } else {
            in.accept("verbose");
        }
        return new SchemaStatement.Analyze(
                vacuum,
                analyze,
                in.atStatementEnd()
                        ? List.of()
                        : in.list(_ -> new SchemaStatement.AnalyzedTable(in.qualifiedName(), in.optionalNames())));
    }

    /** Validates the options of {@code VACUUM} or {@code ANALYZE}, and returns the names of those that are on. */
    private static Set<String> analyzeOptions(TokenCursor in, boolean vacuum) {
        var enabled = new HashSet<>(Set.of("process_toast"));
        for (StatementOption option : OptionParser.utilityOptions(in)) {
            String name = option.name();
            if (!(vacuum ? VACUUM_OPTIONS : Set.of("verbose", "skip_locked")).contains(name)) {
                throw TokenCursor.error("unrecognized option \"" + name + "\"", option.position());
            }
            boolean isOn = switch (name) {
                case "parallel" -> workers(option) > 0;
                case "index_cleanup" -> "auto".equalsIgnoreCase(option.value()) || isOn(option);
                default -> isOn(option);
            };
            if (isOn) {
                enabled.add(name);
            } else {
                enabled.remove(name);
            }
        }
        if (enabled.contains("full")
                && (enabled.contains("parallel")
                        || enabled.contains("disable_page_skipping")
                        || !enabled.contains("process_toast"))) {
            throw in.unsupported("VACUUM FULL with PARALLEL, DISABLE_PAGE_SKIPPING or PROCESS_TOAST off");
        }
        return enabled;
    }

    private static int workers(StatementOption option) {
        String value = option.value();
        if (value == null || !value.matches("\\d{1,4}") || Integer.parseInt(value) > MAX_VACUUM_WORKERS) {
            throw TokenCursor.error(
                    "invalid value for PARALLEL (expected: 0.." + MAX_VACUUM_WORKERS + ")", option.position());
        }
        return Integer.parseInt(value);
    }

    static SchemaStatement reindex(TokenCursor in) {
        boolean concurrently = false;
        for (StatementOption option : in.at("(") ? OptionParser.utilityOptions(in) : List.<StatementOption>of()) {
            switch (option.name()) {
                case "verbose" -> isOn(option);
                case "concurrently" -> concurrently = isOn(option);
                case "tablespace" -> throw in.unsupported("TABLESPACE");
                default -> throw TokenCursor.error("unrecognized option \"" + option.name() + "\"", option.position());
            }
        }
        SchemaStatement.ObjectKind kind = switch (in.word()) {
            case "index" -> SchemaStatement.ObjectKind.INDEX;
            case "table" -> SchemaStatement.ObjectKind.TABLE;
            case "schema" -> SchemaStatement.ObjectKind.SCHEMA;
            case "database", "system" -> null;
            default -> throw in.syntaxError();
        };
        in.next();
        concurrently |= in.accept("concurrently");
        return new SchemaStatement.Reindex(kind, in.qualifiedName(), concurrently);
    }

    private static boolean isOn(StatementOption option) {
        return switch (option.value() == null ? "true" : Identifiers.fold(option.value())) {
            case "true", "on", "1" -> true;
            case "false", "off", "0" -> false;
            default -> throw TokenCursor.error(option.name() + " requires a Boolean value", option.position());
        };
    }

    static IndexElement indexElement(TokenCursor in) {
        if (in.at("nulls", "first") || in.at("nulls", "last")) {
            throw in.syntaxError();
        }
        int position = in.position();
        SourceExpression key = in.at("(")
                ? in.parenthesized(ExpressionParser::withSource)
                : ExpressionParser.withSource(
                        in,
                        _ -> CallParser.atCall(in)
                                ? CallParser.windowless(in)
                                : new SqlExpression.ColumnReference(List.of(in.name()), position));
        QualifiedName collation = in.accept("collate") ? in.qualifiedName() : null;
        QualifiedName operatorClass = in.atName() && !in.at("nulls") ? in.qualifiedName() : null;
        if (operatorClass != null) {
            in.reject("an operator class with options", "(");
        }
        boolean explicitOrder = in.at("asc") || in.at("desc") || in.at("nulls");
        boolean descending = in.acceptEither("desc", "asc");
        return new IndexElement(
                key, collation, operatorClass, descending, WindowParser.nullsFirst(in, descending), explicitOrder);
    }

    static ObjectKind objectKind(TokenCursor in, String verb) {
        rejectUnsupportedObject(in, verb);
        return in.expectOneOf(ObjectKind.values());
    }

    static QualifiedName objectName(TokenCursor in, ObjectKind kind) {
        int position = in.position();
        return switch (kind) {
            case SCHEMA -> QualifiedName.of(in.name(), position);
            case TYPE -> {
                TypeName type = TypeParser.type(in);
                if (type.array()) {
                    throw in.unsupported("a schema change to an array type");
                }
                yield type.name();
            }
            case TABLE, VIEW, INDEX, SEQUENCE -> in.qualifiedName();
        };
    }

    static boolean cascade(TokenCursor in) {
        return in.acceptEither("cascade", "restrict");
    }

    /** Consumes the name of a role, and returns null for the current one. */
    static @Nullable String role(TokenCursor in) {
        return in.accept("current_user") || in.accept("current_role") || in.accept("session_user")
                ? null
                : in.unreservedWord();
    }

    private static void rejectUnsupportedObject(TokenCursor in, String verb) {
        if (UNSUPPORTED_OBJECTS.contains(in.word())) {
            SqlToken second = in.peek(1);
            String kind = in.word()
                    + (second.kind() == SqlToken.Kind.WORD && SECOND_WORDS.contains(second.text())
                            ? " " + second.text()
                            : "");
            throw in.unsupported(verb + " " + kind.toUpperCase(Locale.ROOT));
        }
    }

    private static @Nullable String commentText(TokenCursor in) {
        in.expect("is");
        String text = in.accept("null") ? "" : in.string();
        return text.isEmpty() ? null : text;
    }

    private static SchemaStatement view(TokenCursor in, boolean orReplace, Persistence persistence) {
        if (persistence == Persistence.UNLOGGED) {
            throw in.error("views cannot be unlogged");
        }
        boolean recursive = in.accept("recursive");
        in.expect("view");
        QualifiedName name = in.qualifiedName();
        List<String> columns = recursive ? in.names() : in.optionalNames();
        var options = new ArrayList<>(OptionParser.with(in));
        in.expect("as");
        int position = in.position();
        SqlQuery query = SelectParser.select(in);
        String text = in.textFrom(position);
        if (recursive) {
            String self = Identifiers.quote(name.name());
            String list = columns.stream().map(Identifiers::quote).collect(Collectors.joining(", "));
            text = "WITH RECURSIVE " + self + " (" + list + ") AS (" + text + ") SELECT " + list + " FROM " + self;
            query = SelectParser.select(new TokenCursor(text));
        }
        if (in.accept("with")) {
            options.add(new StatementOption(
                    "check_option",
                    in.acceptEither("local", "cascaded") ? "local" : "cascaded",
                    List.of(),
                    in.position()));
            in.expect("check", "option");
        }
        return new SchemaStatement.CreateView(
                name, orReplace, persistence == Persistence.TEMPORARY, columns, List.copyOf(options), query, text);
    }

    private static SchemaStatement schema(TokenCursor in) {
        boolean ifNotExists = in.accept("if", "not", "exists");
        String name = in.at("authorization") ? null : in.name();
        String owner = in.accept("authorization") ? role(in) : null;
        if (ifNotExists) {
            in.reject("CREATE SCHEMA IF NOT EXISTS with nested statements", "create");
        }
        name = name == null ? owner : name;
        if (name == null) {
            throw in.unsupported("CREATE SCHEMA without a name");
        }
        return new SchemaStatement.CreateSchema(name, ifNotExists, owner, SchemaElementParser.elements(in, name));
    }

    private static SchemaStatement enumType(TokenCursor in) {
        QualifiedName name = in.qualifiedName();
        in.reject("a composite type", "as", "(");
        in.reject("a range type", "as", "range");
        if (in.at("(") || in.atStatementEnd()) {
            throw in.unsupported("a user-defined base type");
        }
        in.expect("as", "enum");
        return new SchemaStatement.CreateEnum(
                name, in.accept("(", ")") ? List.of() : in.parenthesizedList(TokenCursor::string));
    }

    private static SchemaStatement index(TokenCursor in) {
        boolean unique = in.accept("unique");
        in.expect("index");
        boolean concurrently = in.accept("concurrently");
        boolean ifNotExists = in.accept("if", "not", "exists");
        String name = !ifNotExists && in.at("on") ? null : in.name();
        in.expect("on");
        QualifiedName table = in.relation();
        String method = in.accept("using") ? in.name() : "btree";
        List<IndexElement> keys = in.parenthesizedList(SchemaParser::indexElement);
        List<String> include = in.accept("include") ? in.parenthesizedList(SchemaParser::includedColumn) : List.of();
        boolean nullsNotDistinct = ConstraintParser.nullsNotDistinct(in);
        List<StatementOption> options = OptionParser.with(in);
        OptionParser.tablespace(in);
        SourceExpression predicate = in.accept("where") ? ExpressionParser.withSource(in) : null;
        return new SchemaStatement.CreateIndex(
                name,
                table,
                unique,
                concurrently,
                ifNotExists,
                method,
                keys,
                include,
                nullsNotDistinct,
                options,
                predicate);
    }

    private static String includedColumn(TokenCursor in) {
        if (!in.peek(1).is(",") && !in.peek(1).is(")")) {
            throw in.unsupported("an expression or option in INCLUDE");
        }
        return in.name();
    }
}
