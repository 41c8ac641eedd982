package io.headgate.dns.transfer;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.MalformedMessageException;

/**
 * The client's side of one exchange with TSIG (RFC 8945). Confined to one thread.
 *
 * <p>Call {@link #sign} once, {@link #verify} for each message of the response in order, and {@link #finish} after the
 * last one. Trust nothing in the response before {@code finish} has returned. After a failure, use a new instance.
 */
public final class TsigClient {
    /** Section 5.3.1: servers that follow RFC 2845 sign only every hundredth message of a transfer. */
    private static final int MAX_UNSIGNED_MESSAGES = 99;

    private final TsigKey key;
    private final TsigChain chain;
    private boolean hasSignedResponse;
    private int unsignedMessages;

    public TsigClient(TsigKey key) {
        this.key = key;
        chain = new TsigChain(key);
    }

    /** Returns a copy of the request with a TSIG record. {@code nowSeconds} counts from 1970. */
    public byte[] sign(byte[] request, long nowSeconds) {
        return chain.sign(request, request.length, TsigRecord.of(key, request, nowSeconds));
    }

    /** Parses and verifies the next message of the response. The TSIG record stays in the additional section. */
    public DnsMessage verify(byte[] message, int length, long nowSeconds)
            throws MalformedMessageException, TsigException {
        DnsMessage parsed = DnsMessage.parse(message, length);
        TsigRecord record = TsigRecord.find(parsed);
        if (record == null) {
            if (!hasSignedResponse || ++unsignedMessages > MAX_UNSIGNED_MESSAGES) {
                throw new TsigException("the response is not signed with the TSIG key " + key
                        + (parsed.rcode() == 0 ? "" : ", and has the response code " + parsed.rcode()));
            }
            chain.coverUnsigned(message, length);
            return parsed;
        }
        if (record.error() != 0) {
            throw new TsigException("the server rejected the TSIG key " + key + ": " + explain(record.error()));
        }
        if (!record.names(key)
                || !key.algorithm().allowsMacOf(record.mac().length())
                || !chain.verify(message, parsed, record)) {
            throw new TsigException("the signature of the response does not match the TSIG key " + key);
        }
        if (!record.isTimely(nowSeconds)) {
            throw new TsigException("the server's clock differs by " + Math.abs(nowSeconds - record.signedAtSeconds())
                    + "s (expected: at most " + record.fudgeSeconds() + "s)");
        }
        hasSignedResponse = true;
        unsignedMessages = 0;
        return parsed;
    }

    /** Checks that the last message was signed, and with it all messages before it. */
    public void finish() throws TsigException {
        if (!hasSignedResponse || unsignedMessages > 0) {
            throw new TsigException("the last message of the response is not signed with the TSIG key " + key);
        }
    }

    private static String explain(int error) {
        return switch (error) {
            case TsigRecord.BADKEY -> "BADKEY. Check the key's name and algorithm";
            case TsigRecord.BADSIG -> "BADSIG. Check the secret";
            case TsigRecord.BADTIME -> "BADTIME. Check both clocks";
            case TsigRecord.BADTRUNC -> "BADTRUNC";
            default -> "error " + error;
        };
    }
}
