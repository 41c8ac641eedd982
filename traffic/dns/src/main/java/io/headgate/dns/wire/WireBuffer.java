package io.headgate.dns.wire;

import java.util.Arrays;

/** A growable byte array for writing DNS data in network byte order. Not for the hot path; confined to one thread. */
public final class WireBuffer {
    /** The longest array that every virtual machine makes. */
    private static final int MAX_OCTETS = Integer.MAX_VALUE - 8;

    private byte[] bytes;
    private int length;

    public WireBuffer(int capacity) {
        bytes = new byte[Math.max(capacity, 16)];
    }

    public int length() {
        return length;
    }

    /** Forgets all from {@code to} on, and keeps the room. */
    public void shorten(int to) {
        length = to;
    }

    /** What has been written, and more behind it; another array after the next octet. */
    public byte[] array() {
        return bytes;
    }

    public void u8(int value) {
        room(1);
        bytes[length++] = (byte) value;
    }

    public void u16(int value) {
        room(2);
        setU16(length, value);
        length += 2;
    }

    public void u32(long value) {
        room(4);
        setU32(length, (int) value);
        length += 4;
    }

    void bytes(byte[] source) {
        bytes(source, 0, source.length);
    }

    public void bytes(byte[] source, int from, int count) {
        room(count);
        System.arraycopy(source, from, bytes, length, count);
        length += count;
    }

    public int u8At(int at) {
        return bytes[at] & 0xFF;
    }

    public int u16At(int at) {
        return u8At(at) << 8 | u8At(at + 1);
    }

    public int u32At(int at) {
        return u16At(at) << 16 | u16At(at + 2);
    }

    /** Overwrites the octet at {@code at}. */
    public void setU8(int at, int value) {
        bytes[at] = (byte) value;
    }

    /** Overwrites the 16 bits at {@code at}. */
    public void setU16(int at, int value) {
        bytes[at] = (byte) (value >>> 8);
        bytes[at + 1] = (byte) value;
    }

    /** Overwrites the 32 bits at {@code at}. */
    public void setU32(int at, int value) {
        setU16(at, value >>> 16);
        setU16(at + 2, value);
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }

    /** All octets, with up to a sixteenth more if that spares a copy. Nothing may be written afterwards. */
    public byte[] release() {
        return bytes.length - length <= length / 16 ? bytes : toByteArray();
    }

    private void room(int count) {
        long needed = (long) length + count;
        if (needed > bytes.length) {
            grow(needed);
        }
    }

    private void grow(long needed) {
        if (needed > MAX_OCTETS) {
            throw new IllegalStateException(needed + " octets (expected: at most " + MAX_OCTETS + ")");
        }
        long doubled = Math.min(bytes.length * 2L, MAX_OCTETS);
        bytes = Arrays.copyOf(bytes, (int) Math.max(doubled, needed));
    }
}
