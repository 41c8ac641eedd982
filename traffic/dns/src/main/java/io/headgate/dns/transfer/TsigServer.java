package io.headgate.dns.transfer;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.MalformedMessageException;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.WireBuffer;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of one exchange with TSIG (RFC 8945, section 5.2). Confined to one thread at a time.
 *
 * <p>If the request has no {@link #key}, respond with NOTAUTH. In either case, pass each message of the response
 * through {@link #sign}. A request may have a truncated MAC; responses always have a complete one.
 */
public final class TsigServer {
    private final TsigRecord request;
    private final int error;

    /** Both are null after BADKEY and BADSIG, whose responses must not be signed. */
    private final @Nullable TsigKey key;

    private final @Nullable TsigChain chain;

    private TsigServer(TsigRecord request, int error, @Nullable TsigKey key, @Nullable TsigChain chain) {
        this.request = request;
        this.error = error;
        this.key = key;
        this.chain = chain;
    }

    /**
     * Verifies a request, which starts at index 0 of {@code message}. Several keys may share a name.
     *
     * @return null if the request is not signed
     * @throws MalformedMessageException if the response must be FORMERR
     */
    public static @Nullable TsigServer verify(
            byte[] message, DnsMessage parsed, Collection<TsigKey> keys, long nowSeconds)
            throws MalformedMessageException {
        TsigRecord record = TsigRecord.find(parsed);
        if (record == null) {
            return null;
        }
        int error = TsigRecord.BADKEY;
        for (TsigKey key : keys) {
            if (!record.names(key)) {
                continue;
            }
            if (!key.algorithm().allowsMacOf(record.mac().length())) {
                throw new MalformedMessageException(
                        "the DNS message has a TSIG MAC of " + record.mac().length() + " octets");
            }
            var chain = new TsigChain(key);
            // The MAC comes before the time: a signed BADTIME for a forged request would be a signing oracle.
            if (chain.verify(message, parsed, record)) {
                return new TsigServer(record, record.isTimely(nowSeconds) ? 0 : TsigRecord.BADTIME, key, chain);
            }
            error = TsigRecord.BADSIG;
        }
        return new TsigServer(record, error, null, null);
    }

    /** Returns the key that authenticates the request, or null if none does. */
    public @Nullable TsigKey key() {
        return error == 0 ? key : null;
    }

    /** Returns why the request has no {@link #key}, for the log. */
    String problem() {
        return switch (error) {
            case TsigRecord.BADKEY -> "the name or the algorithm of its TSIG key is unknown (BADKEY)";
            case TsigRecord.BADTIME -> "its clock differs too much from this node's (BADTIME)";
            default -> "its TSIG secret differs (BADSIG)";
        };
    }

    /** Returns the octets that {@link #sign} adds to a message. */
    public int addedOctets() {
        return request.withError(error, otherData(0)).octets(key == null ? 0 : key.algorithm().macOctets);
    }

    /** Returns a copy of the first {@code length} octets of the response's next message, with a TSIG record. */
    public byte[] sign(byte[] message, int length, long nowSeconds) {
        if (key == null || chain == null) {
            return request.withMac(TsigRecord.EMPTY)
                    .withError(error, TsigRecord.EMPTY)
                    .addTo(message, length);
        }
        // BADTIME repeats the client's time, so that the client can verify it, and adds ours (section 5.2.3).
        TsigRecord record =
                error == 0 ? TsigRecord.of(key, message, nowSeconds) : request.withError(error, otherData(nowSeconds));
        return chain.sign(message, length, record);
    }

    private OctetString otherData(long nowSeconds) {
        if (error != TsigRecord.BADTIME) {
            return TsigRecord.EMPTY;
        }
        var time = new WireBuffer(6);
        TsigRecord.appendTime(time, nowSeconds);
        return OctetString.of(time.toByteArray());
    }
}
