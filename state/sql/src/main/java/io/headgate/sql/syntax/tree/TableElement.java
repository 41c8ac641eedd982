package io.headgate.sql.syntax.tree;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An item in the parentheses of {@code CREATE TABLE}. */
public sealed interface TableElement {
    /**
     * A column. Conflicting or repeated clauses are already rejected, but {@code serial} is still a type name.
     *
     * @param notNull true for {@code NOT NULL}, false for {@code NULL}, otherwise null
     * @param constraints the column's constraints, written as table constraints on this column
     */
    record Column(
            String name,
            TypeName type,
            @Nullable QualifiedName collation,
            @Nullable Boolean notNull,
            @Nullable SourceExpression defaultValue,
            @Nullable Identity identity,
            @Nullable SourceExpression generated,
            List<Constraint> constraints,
            int position)
            implements TableElement {}

    record Identity(boolean always, List<SequenceOption> options) {}

    record Like(QualifiedName source, Set<LikeOption> including) implements TableElement {}

    enum LikeOption {
        COMMENTS,
        COMPRESSION,
        CONSTRAINTS,
        DEFAULTS,
        GENERATED,
        IDENTITY,
        INDEXES,
        STATISTICS,
        STORAGE
    }

    /** A constraint. Attributes that its rule does not allow are already rejected. */
    record Constraint(
            @Nullable String name,
            Rule rule,
            boolean deferrable,
            boolean initiallyDeferred,
            boolean notValid,
            int position)
            implements TableElement {}

    /** The condition that a constraint enforces. */
    sealed interface Rule {}

    record Check(SourceExpression condition, boolean noInherit) implements Rule {}

    /** {@code PRIMARY KEY} or {@code UNIQUE}. With {@code USING INDEX} it has an existing index and no columns. */
    record Key(
            boolean primary,
            List<String> columns,
            List<String> include,
            boolean nullsNotDistinct,
            List<StatementOption> options,
            @Nullable String existingIndex)
            implements Rule {}

    /** A foreign key. {@code onDeleteColumns} is the list in {@code ON DELETE SET NULL (a)}. */
    record References(
            List<String> columns,
            QualifiedName table,
            List<String> referencedColumns,
            boolean matchFull,
            Action onDelete,
            List<String> onDeleteColumns,
            Action onUpdate)
            implements Rule {}

    enum Action {
        NO_ACTION,
        RESTRICT,
        CASCADE,
        SET_NULL,
        SET_DEFAULT
    }
}
