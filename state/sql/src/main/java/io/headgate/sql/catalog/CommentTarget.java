package io.headgate.sql.catalog;

/** The object of a comment: an oid, with the number of a column or else 0. */
public record CommentTarget(int oid, int column) implements Comparable<CommentTarget> {
    @Override
    public int compareTo(CommentTarget other) {
        return oid != other.oid ? Integer.compare(oid, other.oid) : Integer.compare(column, other.column);
    }
}
