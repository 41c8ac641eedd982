package io.headgate.dns.wire;

/** Why a query is not answered, in the words of RFC 8914, for whoever looks into it. Immutable. */
public final class ExtendedError {
    /** None of a host's sites is up. */
    public static final ExtendedError NO_SITE = new ExtendedError(0, "no site is up");

    /** The name is in no zone of ours. */
    public static final ExtendedError NOT_AUTHORITATIVE = new ExtendedError(20, "");

    /** A zone transfer, another class, or another operation. */
    public static final ExtendedError NOT_SUPPORTED = new ExtendedError(21, "");

    private static final int OPTION = 15;

    /** The whole option, as it stands in an OPT record. */
    private final byte[] option;

    private ExtendedError(int code, String text) {
        Octets octets = Octets.ofText(text);
        var sink = new ByteSink(6 + octets.length());
        sink.u16(OPTION);
        sink.u16(2 + octets.length());
        sink.u16(code);
        octets.appendTo(sink);
        option = sink.toByteArray();
    }

    public int octets() {
        return option.length;
    }

    public void write(byte[] out, int at) {
        System.arraycopy(option, 0, out, at, option.length);
    }
}
