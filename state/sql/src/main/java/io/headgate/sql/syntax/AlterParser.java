package io.headgate.sql.syntax;

import io.headgate.sql.syntax.ConstraintParser.Attribute;
import io.headgate.sql.syntax.tree.AlterAction;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SchemaStatement.ObjectKind;
import io.headgate.sql.syntax.tree.SequenceOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Parses {@code ALTER}. */
final class AlterParser {
    /** The first words of PostgreSQL's other actions on relations. */
    private static final Set<String> UNSUPPORTED_ACTIONS = KeywordCategory.words("""
            set enable disable force no not cluster inherit of replica options attach detach depends""");

    private AlterParser() {}

    static SchemaStatement alter(TokenCursor in) {
        ObjectKind kind = SchemaParser.objectKind(in, "ALTER");
        in.reject("TABLESPACE", "all", "in", "tablespace");
        boolean relation = kind != ObjectKind.SCHEMA && kind != ObjectKind.TYPE;
        boolean ifExists = relation && in.accept("if", "exists");
        QualifiedName name = kind == ObjectKind.TABLE ? in.relation() : SchemaParser.objectName(in, kind);
        if (in.accept("rename", "to")) {
            return new SchemaStatement.Rename(kind, name, ifExists, in.name());
        }
        if (in.accept("owner", "to")) {
            String owner = SchemaParser.role(in);
            return relation && in.accept(",")
                    ? new SchemaStatement.AlterTable(kind, name, ifExists, in.list(AlterParser::action))
                    : new SchemaStatement.SetOwner(kind, name, ifExists, owner);
        }
        if (kind == ObjectKind.SCHEMA) {
            throw in.syntaxError();
        }
        if (kind != ObjectKind.INDEX && in.accept("set", "schema")) {
            return new SchemaStatement.SetSchema(kind, name, ifExists, in.name());
        }
        return relation ? relation(in, kind, name, ifExists) : enumType(in, name);
    }

    private static SchemaStatement relation(TokenCursor in, ObjectKind kind, QualifiedName name, boolean ifExists) {
        if (kind == ObjectKind.TABLE && in.accept("rename", "constraint")) {
            return new SchemaStatement.RenameConstraint(name, ifExists, in.name(), newName(in));
        }
        if ((kind == ObjectKind.TABLE || kind == ObjectKind.VIEW) && in.accept("rename")) {
            in.accept("column");
            return new SchemaStatement.RenameColumn(kind, name, ifExists, in.name(), newName(in));
        }
        List<SequenceOption> options = kind == ObjectKind.SEQUENCE ? OptionParser.sequenceOptions(in) : List.of();
        return options.isEmpty()
                ? new SchemaStatement.AlterTable(kind, name, ifExists, in.list(AlterParser::action))
                : new SchemaStatement.AlterSequence(name, ifExists, options);
    }

    private static String newName(TokenCursor in) {
        in.expect("to");
        return in.name();
    }

    private static SchemaStatement enumType(TokenCursor in, QualifiedName name) {
        if (in.peek(1).is("attribute")) {
            throw in.unsupported("a composite type");
        }
        in.reject("a user-defined base type", "set", "(");
        if (in.accept("rename", "value")) {
            String from = in.string();
            in.expect("to");
            return new SchemaStatement.RenameEnumLabel(name, from, in.string());
        }
        in.expect("add", "value");
        boolean ifNotExists = in.accept("if", "not", "exists");
        String label = in.string();
        boolean before = in.accept("before");
        return new SchemaStatement.AddEnumLabel(
                name, label, ifNotExists, before || in.accept("after") ? in.string() : null, before);
    }

    private static AlterAction action(TokenCursor in) {
        if (in.accept("add")) {
            return add(in);
        }
        if (in.accept("drop")) {
            boolean constraint = in.acceptEither("constraint", "column");
            boolean ifExists = in.accept("if", "exists");
            return constraint
                    ? new AlterAction.DropConstraint(in.name(), ifExists, SchemaParser.cascade(in))
                    : new AlterAction.DropColumn(in.name(), ifExists, SchemaParser.cascade(in));
        }
        if (in.accept("alter", "constraint")) {
            String name = in.name();
            Set<Attribute> attributes = ConstraintParser.attributes(in);
            if (attributes.contains(Attribute.NOT_VALID) || attributes.contains(Attribute.NO_INHERIT)) {
                throw in.unsupported("ALTER CONSTRAINT with NOT VALID or NO INHERIT");
            }
            return new AlterAction.AlterConstraint(
                    name, ConstraintParser.isDeferrable(attributes), attributes.contains(Attribute.INITIALLY_DEFERRED));
        }
        if (in.accept("alter")) {
            in.accept("column");
            if (in.at(SqlToken.Kind.NUMBER)) {
                throw in.unsupported("SET STATISTICS on an index");
            }
            return column(in, in.name());
        }
        return in.accept("validate", "constraint") ? new AlterAction.ValidateConstraint(in.name()) : storage(in);
    }

    private static AlterAction add(TokenCursor in) {
        if (ConstraintParser.atTableConstraint(in)) {
            return new AlterAction.AddConstraint(ConstraintParser.tableConstraint(in));
        }
        in.accept("column");
        boolean ifNotExists = in.accept("if", "not", "exists");
        return new AlterAction.AddColumn(ColumnParser.column(in), ifNotExists);
    }

    private static AlterAction storage(TokenCursor in) {
        if (in.at("set", "(") || in.at("reset")) {
            boolean reset = in.either("reset", "set");
            return new AlterAction.SetOptions(OptionParser.storageParameters(in), reset);
        }
        if (in.at("set", "logged") || in.at("set", "unlogged")) {
            in.next();
            return new AlterAction.SetLogged(in.either("logged", "unlogged"));
        }
        if (in.accept("owner", "to")) {
            return new AlterAction.SetOwner(SchemaParser.role(in));
        }
        if (in.accept("enable", "trigger", "all")
                || in.accept("enable", "trigger", "user")
                || in.accept("disable", "trigger", "user")
                || in.accept("set", "without", "oids")
                || in.accept("set", "without", "cluster")
                || in.accept("replica", "identity", "default")
                || in.accept("disable", "row", "level", "security")
                || in.accept("no", "force", "row", "level", "security")) {
            return new AlterAction.NoChange();
        }
        in.reject("ALTER TABLE ... SET WITH OIDS", "set", "with");
        if (UNSUPPORTED_ACTIONS.contains(in.word())) {
            boolean nameFollows = in.at("inherit") || in.at("of");
            String action =
                    nameFollows ? in.word() : in.word() + " " + in.peek(1).text();
            throw in.unsupported("ALTER ... " + action.toUpperCase(Locale.ROOT));
        }
        throw in.syntaxError();
    }

    private static AlterAction column(TokenCursor in, String column) {
        if (in.accept("set", "default")) {
            return new AlterAction.SetDefault(column, ExpressionParser.withSource(in));
        }
        if (in.accept("set", "not", "null")) {
            return new AlterAction.SetNotNull(column, true);
        }
        if (in.accept("type") || in.accept("set", "data", "type")) {
            return new AlterAction.SetType(
                    column,
                    TypeParser.type(in),
                    in.accept("collate") ? in.qualifiedName() : null,
                    in.accept("using") ? ExpressionParser.withSource(in) : null);
        }
        if (in.accept("add", "generated")) {
            return new AlterAction.AddIdentity(column, ColumnParser.identity(in));
        }
        if (in.accept("drop")) {
            return dropFromColumn(in, column);
        }
        if (in.accept("set", "statistics")) {
            return new AlterAction.SetStatistics(column, in.signedInteger());
        }
        if (in.accept("set", "storage")) {
            return new AlterAction.SetStorage(column, in.name());
        }
        if (in.accept("set", "compression")) {
            return new AlterAction.SetCompression(column, in.accept("default") ? "default" : in.name());
        }
        if (in.at("set", "(") || in.at("reset") || in.at("options")) {
            throw in.unsupported("a column option");
        }
        return identityOptions(in, column);
    }

    private static AlterAction dropFromColumn(TokenCursor in, String column) {
        if (in.accept("default")) {
            return new AlterAction.SetDefault(column, null);
        }
        if (in.accept("not", "null")) {
            return new AlterAction.SetNotNull(column, false);
        }
        return in.either("identity", "expression")
                ? new AlterAction.DropIdentity(column, in.accept("if", "exists"))
                : new AlterAction.DropExpression(column, in.accept("if", "exists"));
    }

    private static AlterAction identityOptions(TokenCursor in, String column) {
        Boolean always = null;
        var options = new ArrayList<SequenceOption>();
        do {
            if (always == null && in.accept("set", "generated")) {
                always = ColumnParser.always(in);
                continue;
            }
            if (!in.at("restart")) {
                in.expect("set");
                if (in.at("as") || in.at("restart") || in.at("owned")) {
                    throw in.syntaxError();
                }
            }
            OptionParser.addSequenceOption(in, options);
        } while (in.at("set") || in.at("restart"));
        return new AlterAction.AlterIdentity(column, always, List.copyOf(options));
    }
}
