package io.headgate.pgwire;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites clients' queries on the PostgreSQL catalog into SQL that the engine can run. It leaves quoted text and
 * comments unchanged, and also any statement that does not refer to the catalog outside them. Stateless.
 */
final class CatalogQueryRewriter {
    private static final Pattern CONCERNED =
            Pattern.compile("(?i)\\bpg_|\\binformation_schema\\b|\\bcurrent_database\\b");

    /** Has no rows, as such things do not exist here; clients look at names of columns only where there are rows. */
    private static final String NOTHING = "SELECT '' AS nothing WHERE FALSE";

    /** Only what begins so is answered by nothing: a change of rows is carried out, or refused. */
    private static final Pattern QUERY = Pattern.compile("(?i)[\\s(]*+(?:select|with)\\b");

    private static final Pattern MISSING =
            Pattern.compile("(?i)\\bFROM\\s+pg_catalog\\.pg_(policy|statistic_ext|trigger|"
                    + "publication|partitioned_table|foreign_table|foreign_server|foreign_data_wrapper|event_trigger|"
                    + "default_acl|largeobject_metadata|ts_config|ts_dict|ts_parser|ts_template|cast|conversion|opclass|"
                    + "opfamily|operator|aggregate|transform|subscription|language|extension\\s+e)\\b");

    /**
     * What the engine reads as one text, name or comment, so that nothing in it is a part of the statement. A quote
     * that is doubled ends one part and begins the next.
     */
    private static final String CLOSED = "(?<![\\w$])e'(?:[^'\\\\]++|\\\\[\\s\\S]|'')*+'|'[^']*+'|\"[^\"]*+\""
            + "|(?<![\\w$])(?<tag>\\$(?:[a-z_]\\w*+)?\\$)[\\s\\S]*?\\k<tag>|--[^\\n]*+|/\\*[\\s\\S]*?\\*/";

    private static final Pattern CLOSED_PART = Pattern.compile(CLOSED, Pattern.CASE_INSENSITIVE);

    /** A part of a statement, and what stands in its place. */
    private record Rule(Pattern part, String instead) {
        Rule(String part, String instead) {
            this(Pattern.compile(part, Pattern.CASE_INSENSITIVE), instead);
        }
    }

    private static final String ARGUMENT = "\\s*((?:'[^']*'(?:::[\\w.]+)?)|[\\w.]+)\\s*";

    private static final String INDEX_COLUMNS =
            " JOIN pg_catalog.headgate_indexdef headgate_2 ON (headgate_2.indexrelid = i.indexrelid AND"
                    + " headgate_2.colno > 0)";

    private static final List<Rule> RULES = List.of(
            new Rule("\\bcurrent_database\\(\\)", "'headgate'"),
            // pgJDBC makes rows of the columns of a key or an index, by a function that gives several.
            new Rule(
                    "information_schema\\._pg_expandarray\\(i\\.indkey\\) AS keys\\s+FROM pg_catalog\\.pg_index i\\)",
                    "headgate_2.attnum AS keys FROM pg_catalog.pg_index i" + INDEX_COLUMNS + ")"),
            new Rule(
                    "\\(information_schema\\._pg_expandarray\\(i\\.indkey\\)\\)\\.n AS ORDINAL_POSITION",
                    "headgate_2.colno AS ORDINAL_POSITION"),
            new Rule("JOIN pg_catalog\\.pg_am am ON \\(ci\\.relam = am\\.oid\\)", "$0" + INDEX_COLUMNS),
            new Rule(
                    "\\(information_schema\\._pg_expandarray\\((\\w+\\.\\w+)\\)\\)\\.n",
                    "headgate_place($1, a.attnum)"),
            new Rule(
                    "information_schema\\._pg_expandarray\\((\\w+\\.\\w+)\\)",
                    "CASE WHEN headgate_place($1, a.attnum) > 0 THEN a.attnum END"),
            new Rule("\\((\\w+\\.keys)\\)\\.x", "$1"),
            new Rule("\\(pg_catalog\\.current_schemas\\(\\w+\\)\\)\\[1\\]", "'public'"),
            new Rule(
                    "\\(select ns\\.oid as nspoid[\\s\\S]*?using \\( nspname \\)\\s*\\)",
                    "(SELECT oid AS nspoid, 1 AS r FROM pg_catalog.pg_namespace)"),
            new Rule(
                    "= ANY\\s*\\((?:pg_catalog\\.)?current_schemas\\(true\\)\\)",
                    "IN ('pg_catalog', 'public', 'headgate')"),
            new Rule(
                    "string_agg\\(word, ','\\) from pg_catalog\\.pg_get_keywords\\(\\) where word <> ALL"
                            + " \\('[^']*'[^)]*\\)",
                    "'ilike,limit,offset,returning' AS words"),
            // Behind an array's end there is null, and no error.
            new Rule("(con\\.conf?key)\\[pos\\.n\\]", "headgate_item($1, pos.n)"),
            new Rule("CASE tmp\\.I_INDOPTION\\[[^\\]]*\\] & 1::smallint\\s+WHEN 1 THEN 'D'\\s+ELSE 'A'\\s+END", "'A'"),
            new Rule("array_length\\(parse_ident\\(('[^']*+')\\)\\s*,\\s*1\\)", "headgate_parts($1)"),
            new Rule("\\(parse_ident\\(('[^']*+')\\)\\)\\[(\\d)\\]", "headgate_part($1, $2)"),
            new Rule(
                    "(?:pg_catalog\\.)?pg_get_constraintdef\\(" + ARGUMENT + "(?:,\\s*\\w+\\s*)?\\)",
                    "(SELECT headgate_1.headgate_def FROM pg_catalog.pg_constraint headgate_1 WHERE headgate_1.oid ="
                            + " $1)"),
            new Rule(
                    "(?:pg_catalog\\.)?pg_get_indexdef\\(" + ARGUMENT + "," + ARGUMENT + ",\\s*\\w+\\s*\\)",
                    "(SELECT headgate_1.def FROM pg_catalog.headgate_indexdef headgate_1 WHERE headgate_1.indexrelid ="
                            + " $1 AND headgate_1.colno = $2)"),
            new Rule(
                    "(?:pg_catalog\\.)?pg_get_indexdef\\(" + ARGUMENT + "\\)",
                    "(SELECT headgate_1.def FROM pg_catalog.headgate_indexdef headgate_1 WHERE headgate_1.indexrelid ="
                            + " $1 AND headgate_1.colno = 0)"),
            new Rule(
                    "(?:pg_catalog\\.)?pg_get_viewdef\\(" + ARGUMENT + "(?:,\\s*\\w+\\s*)?\\)",
                    "(SELECT headgate_1.def FROM pg_catalog.headgate_viewdef headgate_1 WHERE headgate_1.oid = $1)"),
            // psql shows the options of a table and of what keeps its long values together.
            new Rule(
                    "pg_catalog\\.array_to_string\\(c\\.reloptions \\|\\| array\\(select 'toast\\.' \\|\\| x from"
                            + " pg_catalog\\.unnest\\(tc\\.reloptions\\) x\\), ', '\\)",
                    "''"),
            // Grafana asks whether a schema is in the search path, which is always the same here.
            new Rule(
                    "IN\\s*\\(\\s*SELECT\\s+CASE\\s+WHEN\\s+trim\\(s\\[i\\]\\)[\\s\\S]*?string_to_array\\("
                            + "current_setting\\('search_path'\\),','\\) s\\s*\\)",
                    "IN ('public', 'headgate')"));

    /** Every rule, and what is to be left alone. */
    private static final Pattern ANY = Pattern.compile(
            String.join(
                            "|",
                            RULES.stream()
                                    .map(rule -> "(?:" + rule.part.pattern() + ")")
                                    .toList())
                    + "|"
                    + CLOSED,
            Pattern.CASE_INSENSITIVE);

    private CatalogQueryRewriter() {}

    static String understandable(String sql) {
        if (!CONCERNED.matcher(sql).find()) {
            return sql;
        }
        String open = CLOSED_PART.matcher(sql).replaceAll(" ");
        if (QUERY.matcher(open).lookingAt() && MISSING.matcher(open).find()) {
            return NOTHING;
        }
        return ANY.matcher(sql).replaceAll(CatalogQueryRewriter::instead);
    }

    private static String instead(MatchResult found) {
        String text = found.group();
        for (Rule rule : RULES) {
            Matcher matcher = rule.part.matcher(text);
            if (matcher.matches()) {
                return Matcher.quoteReplacement(matcher.replaceFirst(rule.instead));
            }
        }
        return Matcher.quoteReplacement(text);
    }
}
