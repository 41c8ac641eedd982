package io.headgate.importer.header;

/** Regular expressions for the maps that take a client's address from a header. None has a capturing group. */
public final class HeaderAddresses {
    /** A number from 0 to 255, of at most three digits. */
    public static final String OCTET = "(?:25[0-5]|(?:2[0-4]|[01]?\\d)?\\d)";

    public static final String IPV4 = OCTET + "(?:\\." + OCTET + "){3}";

    /** The alternatives for an address in lower-case hexadecimal. Enclose them in a group. */
    public static final String IPV6 = "(?:H:){7}H|(?:H(?::H){0,6})?::(?:H(?::H){0,6})?".replace("H", "[\\da-f]{1,4}");

    private HeaderAddresses() {}

    /**
     * Returns an expression for a whole header whose last value matches another. A variable joins the lines of a
     * header, and a client may control all values except the last.
     *
     * @param separator an expression for the text between two values
     * @param padding an expression for the text that may follow the last value
     */
    public static String lastValue(String value, String separator, String padding) {
        return "(?:.*" + separator + ")?" + value + padding;
    }
}
