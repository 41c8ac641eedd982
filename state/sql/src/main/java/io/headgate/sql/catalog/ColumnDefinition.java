package io.headgate.sql.catalog;

import io.headgate.sql.type.DataType;
import io.headgate.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A column of a table or view.
 *
 * @param number {@code attnum}, from 1; stays when other columns are dropped
 * @param defaultSql for a {@code serial} column, a call of {@code nextval}
 * @param identitySequence the oid of an identity column's sequence, otherwise 0
 * @param missing the encoded value for rows that were written before the column was added; null for null
 * @param isCollatedC whether it has {@code COLLATE "C"}; not recorded in a database whose locale is C
 */
public record ColumnDefinition(
        int number,
        String name,
        DataType type,
        int modifier,
        boolean isNotNull,
        @Nullable String defaultSql,
        Identity identity,
        int identitySequence,
        @Nullable String generatedSql,
        @Nullable Bytes missing,
        boolean isCollatedC) {
    /** The kinds of {@code GENERATED AS IDENTITY}. */
    public enum Identity {
        NONE,
        BY_DEFAULT,
        ALWAYS
    }

    /** Returns a nullable column without a default. */
    public static ColumnDefinition of(int number, String name, DataType type, int modifier) {
        return new ColumnDefinition(number, name, type, modifier, false, null, Identity.NONE, 0, null, null, false);
    }

    public boolean isLegacyJson() {
        return LegacyJson.is(type);
    }

    public ColumnDefinition withName(String name) {
        return new ColumnDefinition(
                number,
                name,
                type,
                modifier,
                isNotNull,
                defaultSql,
                identity,
                identitySequence,
                generatedSql,
                missing,
                isCollatedC);
    }

    public ColumnDefinition withType(DataType type, int modifier) {
        return new ColumnDefinition(
                number,
                name,
                type,
                modifier,
                isNotNull,
                defaultSql,
                identity,
                identitySequence,
                generatedSql,
                missing,
                isCollatedC);
    }

    public ColumnDefinition withNotNull(boolean isNotNull) {
        return new ColumnDefinition(
                number,
                name,
                type,
                modifier,
                isNotNull,
                defaultSql,
                identity,
                identitySequence,
                generatedSql,
                missing,
                isCollatedC);
    }

    public ColumnDefinition withDefault(@Nullable String defaultSql) {
        return new ColumnDefinition(
                number,
                name,
                type,
                modifier,
                isNotNull,
                defaultSql,
                identity,
                identitySequence,
                generatedSql,
                missing,
                isCollatedC);
    }

    public ColumnDefinition withIdentity(Identity identity, int identitySequence) {
        return new ColumnDefinition(
                number,
                name,
                type,
                modifier,
                isNotNull,
                defaultSql,
                identity,
                identitySequence,
                generatedSql,
                missing,
                isCollatedC);
    }

    public ColumnDefinition withGenerated(@Nullable String generatedSql) {
        return new ColumnDefinition(
                number,
                name,
                type,
                modifier,
                isNotNull,
                defaultSql,
                identity,
                identitySequence,
                generatedSql,
                missing,
                isCollatedC);
    }

    public ColumnDefinition withCollatedC(boolean isCollatedC) {
        return new ColumnDefinition(
                number,
                name,
                type,
                modifier,
                isNotNull,
                defaultSql,
                identity,
                identitySequence,
                generatedSql,
                missing,
                isCollatedC);
    }

    public ColumnDefinition withMissing(@Nullable Bytes missing) {
        return new ColumnDefinition(
                number,
                name,
                type,
                modifier,
                isNotNull,
                defaultSql,
                identity,
                identitySequence,
                generatedSql,
                missing,
                isCollatedC);
    }
}
