package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that defines, changes or maintains schema objects. */
public sealed interface SchemaStatement extends ParsedStatement {
    /** The kinds of objects that statements name. */
    enum ObjectKind {
        TABLE,
        VIEW,
        INDEX,
        SEQUENCE,
        SCHEMA,
        TYPE
    }

    /** The kinds of objects that cannot be created, but that migrations drop as a precaution. */
    enum AbsentKind {
        FUNCTION,
        PROCEDURE,
        TRIGGER,
        POLICY,
        MATERIALIZED_VIEW,
        DOMAIN,
        EXTENSION;

        public String sqlName() {
            return name().replace('_', ' ');
        }
    }

    enum Persistence {
        PERMANENT,
        UNLOGGED,
        TEMPORARY
    }

    enum OnCommit {
        UNSPECIFIED,
        PRESERVE_ROWS,
        DELETE_ROWS,
        DROP
    }

    /** The clauses that {@code CREATE TABLE} and {@code CREATE TABLE AS} share. */
    record NewTable(
            QualifiedName name,
            Persistence persistence,
            boolean ifNotExists,
            List<StatementOption> options,
            OnCommit onCommit) {}

    record CreateTable(NewTable table, List<TableElement> elements) implements SchemaStatement {}

    /** {@code CREATE TABLE AS} or {@code SELECT INTO}. */
    record CreateTableAs(NewTable table, List<String> columns, SqlQuery query, boolean withData)
            implements SchemaStatement {}

    /** {@code CREATE INDEX}, whose method is {@code btree} by default. */
    record CreateIndex(
            @Nullable String name,
            QualifiedName table,
            boolean unique,
            boolean concurrently,
            boolean ifNotExists,
            String method,
            List<IndexElement> keys,
            List<String> include,
            boolean nullsNotDistinct,
            List<StatementOption> options,
            @Nullable SourceExpression predicate)
            implements SchemaStatement {}

    /** {@code CREATE VIEW}. {@code WITH CHECK OPTION} is the option {@code check_option}. */
    record CreateView(
            QualifiedName name,
            boolean orReplace,
            boolean temporary,
            List<String> columns,
            List<StatementOption> options,
            SqlQuery query,
            String queryText)
            implements SchemaStatement {}

    record CreateSequence(
            QualifiedName name, Persistence persistence, boolean ifNotExists, List<SequenceOption> options)
            implements SchemaStatement {}

    /**
     * {@code CREATE SCHEMA}, whose owner is null if absent or the current user.
     *
     * @param elements the nested statements, in the order in which they run
     */
    record CreateSchema(
            String name, boolean ifNotExists, @Nullable String owner, List<SchemaStatement> elements)
            implements SchemaStatement {}

    record CreateEnum(QualifiedName name, List<String> labels) implements SchemaStatement {}

    /** {@code ALTER TYPE ADD VALUE}, which appends the label if it has no neighbor. */
    record AddEnumLabel(
            QualifiedName type,
            String label,
            boolean ifNotExists,
            @Nullable String neighbor,
            boolean before) implements SchemaStatement {}

    record RenameEnumLabel(QualifiedName type, String from, String to) implements SchemaStatement {}

    /** {@code ALTER TABLE}, or the same actions on another kind of relation. */
    record AlterTable(ObjectKind kind, QualifiedName name, boolean ifExists, List<AlterAction> actions)
            implements SchemaStatement {}

    record AlterSequence(QualifiedName name, boolean ifExists, List<SequenceOption> options)
            implements SchemaStatement {}

    record Rename(ObjectKind kind, QualifiedName name, boolean ifExists, String newName) implements SchemaStatement {}

    record RenameColumn(ObjectKind kind, QualifiedName table, boolean ifExists, String from, String to)
            implements SchemaStatement {}

    record RenameConstraint(QualifiedName table, boolean ifExists, String from, String to) implements SchemaStatement {}

    record SetSchema(ObjectKind kind, QualifiedName name, boolean ifExists, String schema) implements SchemaStatement {}

    /** {@code ALTER ... OWNER TO}, whose owner is null for the current user. */
    record SetOwner(
            ObjectKind kind,
            QualifiedName name,
            boolean ifExists,
            @Nullable String owner) implements SchemaStatement {}

    record Drop(ObjectKind kind, List<QualifiedName> names, boolean ifExists, boolean cascade, boolean concurrently)
            implements SchemaStatement {}

    /** {@code DROP ... IF EXISTS} of objects that cannot be created. */
    record DropAbsent(AbsentKind kind, List<QualifiedName> names) implements SchemaStatement {}

    /** {@code CREATE EXTENSION IF NOT EXISTS} of an extension that PostgreSQL installs by default. */
    record KeepExtension(String name) implements SchemaStatement {}

    record Truncate(List<QualifiedName> tables, boolean restartIdentity, boolean cascade) implements SchemaStatement {}

    /** {@code COMMENT ON}. The text is null to remove the comment, which the empty string also does. */
    record Comment(
            ObjectKind kind, QualifiedName name, @Nullable String text) implements SchemaStatement {}

    record CommentOnColumn(
            QualifiedName table, String column, @Nullable String text) implements SchemaStatement {}

    record CommentOnConstraint(
            QualifiedName table,
            String constraint,
            @Nullable String text) implements SchemaStatement {}

    /** {@code REINDEX} of an index, table or schema, or of the database if the kind is null. */
    record Reindex(@Nullable ObjectKind kind, QualifiedName name, boolean concurrently) implements SchemaStatement {
        /** Returns whether PostgreSQL needs several transactions for it, and so rejects it in a block. */
        public boolean needsOwnTransaction() {
            return concurrently || kind == null || kind == ObjectKind.SCHEMA;
        }
    }

    /** {@code VACUUM}, {@code ANALYZE} or both, on all tables if none is named. */
    record Analyze(boolean vacuum, boolean analyze, List<AnalyzedTable> tables) implements SchemaStatement {}

    record AnalyzedTable(QualifiedName name, List<String> columns) {}
}
