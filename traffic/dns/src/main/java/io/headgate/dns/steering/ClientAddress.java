package io.headgate.dns.steering;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The source IP address of a DNS query. Mutable and reused, so that receiving a query allocates nothing; confined to
 * one thread.
 */
public final class ClientAddress {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private boolean v6;
    private long high;
    private long low;

    /** 127.0.0.1 until it is set. */
    public ClientAddress() {
        setV4(0x7F00_0001);
    }

    /**
     * Sets an IPv4 address; one mapped into IPv6 has to be told so, too.
     *
     * @param bits the first octet in the highest bits
     */
    public void setV4(int bits) {
        v6 = false;
        high = (long) bits << 32;
        low = 0;
    }

    /**
     * Sets an IPv6 address.
     *
     * @param high the first eight octets
     * @param low the last eight octets
     */
    public void setV6(long high, long low) {
        v6 = true;
        this.high = high;
        this.low = low;
    }

    /**
     * Sets an address of either family.
     *
     * @param octets 4 or 16, in network order
     */
    public void set(byte[] octets) {
        if (octets.length == 4) {
            setV4((int) INTS.get(octets, 0));
        } else {
            setV6((long) LONGS.get(octets, 0), (long) LONGS.get(octets, 8));
        }
    }

    public boolean isV6() {
        return v6;
    }

    /** The first eight octets; an IPv4 address stands in the first four. */
    public long high() {
        return high;
    }

    public long low() {
        return low;
    }
}
