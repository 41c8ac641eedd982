/**
 * Values of the date and time types: their text and binary formats, ranges, arithmetic and time zones.
 *
 * <p>Input follows appendix B of PostgreSQL's manual. {@code DateTimeToken} splits the text, and {@code
 * DateTimeParser} or {@code IntervalParser} interprets the tokens. Years are astronomical unless a name says
 * otherwise: year 0 is 1 BC. Offsets are positive east of Greenwich.
 *
 * <p>The rules of named zones come from {@code java.time}. The script {@code state/sql/zone-tables} extracts what that
 * lacks from the IANA database. {@code zone-abbreviations.tsv} is keyed by offset, so newer rules need no update of it
 * unless they introduce an offset. {@code zone-histories.tsv} has the early offsets of zones that the JDK treats as
 * aliases, such as Amsterdam of Brussels; Debian's database, and so its PostgreSQL, keeps them apart.
 *
 * <p>{@code input-abbreviations.tsv} lists the abbreviations that PostgreSQL accepts by default.
 */
@NullMarked
package io.headgate.sql.value.datetime;

import org.jspecify.annotations.NullMarked;
