package io.headgate.sql.syntax;

import java.util.Set;

/** The places in which a word can be a name without quotes. */
public enum KeywordCategory {
    /** Any name. This includes the keywords that PostgreSQL calls unreserved. */
    UNRESERVED,
    /** Any name except that of a function or type. */
    COLUMN_NAME,
    /** Only the name of a function or type. */
    TYPE_OR_FUNCTION_NAME,
    /** Only a column label, or a name after a dot. */
    RESERVED;

    private static final Set<String> COLUMN_NAMES = words("""
            between bigint bit boolean char character coalesce dec decimal exists extract float greatest grouping inout
            int integer interval least national nchar none normalize nullif numeric out overlay position precision real
            row setof smallint substring time timestamp treat trim values varchar xmlattributes xmlconcat xmlelement
            xmlexists xmlforest xmlnamespaces xmlparse xmlpi xmlroot xmlserialize xmltable""");
    private static final Set<String> TYPE_OR_FUNCTION_NAMES = words("""
            authorization binary collation concurrently cross current_schema freeze full ilike inner is isnull join left
            like natural notnull outer overlaps right similar tablesample verbose""");
    private static final Set<String> RESERVED_WORDS = words("""
            all analyse analyze and any array as asc asymmetric both case cast check collate column constraint create
            current_catalog current_date current_role current_time current_timestamp current_user default deferrable
            desc distinct do else end except false fetch for foreign from grant group having in initially intersect into
            lateral leading limit localtime localtimestamp not null offset on only or order placing primary references
            returning select session_user some symmetric table then to trailing true union unique user using variadic
            when where window with""");
    private static final Set<String> LABELS_AFTER_AS = words("""
            array as char character create day except fetch filter for from grant group having hour intersect into
            isnull limit minute month notnull offset on order over overlaps precision returning second to union varying
            where window with within without year""");

    /** Returns the category of a word in lower case. */
    public static KeywordCategory of(String word) {
        if (RESERVED_WORDS.contains(word)) {
            return RESERVED;
        }
        if (COLUMN_NAMES.contains(word)) {
            return COLUMN_NAME;
        }
        return TYPE_OR_FUNCTION_NAMES.contains(word) ? TYPE_OR_FUNCTION_NAME : UNRESERVED;
    }

    /** Returns whether a word can label a column without {@code AS}. */
    static boolean isBareLabel(String word) {
        return !LABELS_AFTER_AS.contains(word);
    }

    static Set<String> words(String list) {
        return Set.of(list.split("\\s+", -1));
    }
}
