/**
 * Values of the date and time types: their text and binary formats, ranges, arithmetic and time zones.
 *
 * <p>Input follows appendix B of PostgreSQL's manual. {@code DateTimeToken} splits the text, and {@code
 * DateTimeParser} or {@code IntervalParser} interprets the tokens. Years are astronomical unless a name says
 * otherwise: year 0 is 1 BC. Offsets are positive east of Greenwich.
 *
 * <p>The rules of named zones come from {@code java.time}. It has no abbreviations, so those come from {@code
 * zone-abbreviations.tsv}, which the script {@code state/sql/zone-abbreviations} extracts from the IANA database. The
 * table is keyed by offset, so newer rules need no update of it unless they introduce an offset. {@code
 * input-abbreviations.tsv} lists the abbreviations that PostgreSQL accepts by default.
 */
@NullMarked
package io.headgate.sql.value.datetime;

import org.jspecify.annotations.NullMarked;
