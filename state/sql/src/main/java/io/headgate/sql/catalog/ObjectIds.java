package io.headgate.sql.catalog;

/** The numbering of created objects. Each takes a block of oids, whose first is its own. */
public final class ObjectIds {
    /** The first oid above the built-in ones, as in PostgreSQL. */
    public static final int FIRST = 16_384;

    /** The first oid of temporary objects, which each session numbers for itself. */
    public static final int FIRST_TEMPORARY = 0x6000_0000;

    /** The number of oids in a block. */
    public static final int BLOCK = 4;

    private ObjectIds() {}

    /** Returns the oid of the object with a number, which is negative for a temporary object. */
    public static int of(int number) {
        return number < 0 ? FIRST_TEMPORARY - number * BLOCK : FIRST + number * BLOCK;
    }

    /** Returns the oid of the row type of a table or view. */
    public static int rowType(int relation) {
        return relation + 1;
    }

    /** Returns the oid of the array type of an enum type, or of a relation's row type. */
    public static int arrayType(int object) {
        return object + 2;
    }

    /** Returns the oid of the primary key or unique constraint that an index enforces. */
    public static int constraint(int index) {
        return index + 3;
    }
}
