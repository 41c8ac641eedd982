package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An action of {@code ALTER TABLE}, {@code ALTER VIEW}, {@code ALTER INDEX} or {@code ALTER SEQUENCE}. */
public sealed interface AlterAction {
    record AddColumn(TableElement.Column column, boolean ifNotExists) implements AlterAction {}

    record DropColumn(String column, boolean ifExists, boolean cascade) implements AlterAction {}

    record SetType(
            String column,
            TypeName type,
            @Nullable QualifiedName collation,
            @Nullable SourceExpression using) implements AlterAction {}

    /** {@code SET DEFAULT}, or {@code DROP DEFAULT} if the value is null. */
    record SetDefault(String column, @Nullable SourceExpression value) implements AlterAction {}

    record SetNotNull(String column, boolean notNull) implements AlterAction {}

    record AddIdentity(String column, TableElement.Identity identity) implements AlterAction {}

    /** {@code SET GENERATED} if {@code always} is not null, and changes to the column's sequence. */
    record AlterIdentity(String column, @Nullable Boolean always, List<SequenceOption> options)
            implements AlterAction {}

    record DropIdentity(String column, boolean ifExists) implements AlterAction {}

    record DropExpression(String column, boolean ifExists) implements AlterAction {}

    record AddConstraint(TableElement.Constraint constraint) implements AlterAction {}

    record DropConstraint(String name, boolean ifExists, boolean cascade) implements AlterAction {}

    record AlterConstraint(String name, boolean deferrable, boolean initiallyDeferred) implements AlterAction {}

    record ValidateConstraint(String name) implements AlterAction {}

    /** {@code SET (fillfactor = 70)}, or {@code RESET (fillfactor)}. */
    record SetOptions(List<StatementOption> options, boolean reset) implements AlterAction {}

    /** {@code SET STATISTICS} of a column. */
    record SetStatistics(String column, int target) implements AlterAction {}

    /** {@code SET STORAGE} of a column. */
    record SetStorage(String column, String mode) implements AlterAction {}

    /** {@code SET COMPRESSION} of a column. */
    record SetCompression(String column, String method) implements AlterAction {}

    /** {@code OWNER TO} among other actions. The owner is null for the current user. */
    record SetOwner(@Nullable String owner) implements AlterAction {}

    /** An action whose result holds for every table, such as {@code SET WITHOUT OIDS} or {@code ENABLE TRIGGER ALL}. */
    record NoChange() implements AlterAction {}

    /** {@code SET LOGGED} or {@code SET UNLOGGED}. */
    record SetLogged(boolean logged) implements AlterAction {}
}
