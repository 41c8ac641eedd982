package io.headgate.bench.dns;

import io.headgate.bench.load.DatagramWorkload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates queries with the DO flag for a signed zone, and checks that each response is signed. Confined to one
 * thread; allocates only for the samples.
 *
 * <p>Verifying a signature costs more than the server's whole response, so the load only checks that every record has
 * one. {@link #problems} verifies a random sample of the responses afterwards.
 */
final class SignedWorkload implements DatagramWorkload {
    private static final int SAMPLES = 200;
    private static final int NUMBERS = 1 << 30;
    private static final int FIRST_LETTER = 13;
    private static final int LABEL_END = 21;
    private static final byte[] DIGITS = "0123456789abcdefghijklmnopqrstuv".getBytes(StandardCharsets.US_ASCII);

    /** Response, authoritative, not truncated, and the response code, which compact denial leaves at 0. */
    private static final int FLAGS_MASK = 0x8000 | 0x0400 | 0x0200 | 0x000F;

    private static final int FLAGS_RIGHT = 0x8000 | 0x0400;

    private final DnsDataset.Signed content;
    private final byte[] query = SignedResponse.query(DnsDataset.label(0) + "." + DnsDataset.ZONE, SignedResponse.A);
    private final int questionEnd = query.length - SignedResponse.OPT_BYTES;
    private final SignedResponse response = new SignedResponse();
    private final List<byte[]> samples = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(0);

    private long existingAsked;
    private long existingAnswered;
    private long missingAsked;
    private long missingAnswered;

    SignedWorkload(DnsDataset.Signed content) {
        this.content = content;
    }

    /** So many that a missing name hardly ever repeats, and no cache of denials helps. */
    @Override
    public int count() {
        return NUMBERS;
    }

    private boolean exists(int number) {
        return number % 100 < content.existingPercent();
    }

    private int nameOf(int number) {
        return number / 100 % content.count();
    }

    @Override
    public void write(int number, int id, ByteBuffer to) {
        existingAsked += exists(number) ? 1 : 0;
        missingAsked += exists(number) ? 0 : 1;
        query[0] = (byte) (id >>> 8);
        query[1] = (byte) id;
        setName(number);
        to.put(query);
    }

    private void setName(int number) {
        boolean exists = exists(number);
        int radix = exists ? 10 : DIGITS.length;
        int rest = exists ? nameOf(number) : number;
        query[FIRST_LETTER] = (byte) (exists ? 'n' : 'r');
        for (int at = LABEL_END - 1; at > FIRST_LETTER; at--) {
            query[at] = DIGITS[rest % radix];
            rest /= radix;
        }
    }

    @Override
    public boolean isRight(int number, ByteBuffer received) {
        setName(number);
        if (!response.read(received)
                || (response.flags() & FLAGS_MASK) != FLAGS_RIGHT
                || !Arrays.equals(response.bytes(), FIRST_LETTER, questionEnd, query, FIRST_LETTER, questionEnd)) {
            return false;
        }
        if (exists(number)
                ? !response.isSignedAddress(DnsDataset.address(nameOf(number)))
                : !response.isSignedDenial()) {
            return false;
        }
        existingAnswered += exists(number) ? 1 : 0;
        missingAnswered += exists(number) ? 0 : 1;
        // Reservoir sampling.
        long slot = random.nextLong(existingAnswered + missingAnswered);
        if (samples.size() < SAMPLES) {
            samples.add(response.copy());
        } else if (slot < SAMPLES) {
            samples.set((int) slot, response.copy());
        }
        return true;
    }

    /** Returns the share of the queries for existing names that got a signed answer. */
    double existingShare() {
        return (double) existingAnswered / Math.max(1, existingAsked);
    }

    long missingAsked() {
        return missingAsked;
    }

    long missingAnswered() {
        return missingAnswered;
    }

    /** Returns a sentence if a sampled response does not verify with the zone's keys. */
    List<String> problems(SignatureVerifier verifier) {
        long bogus =
                samples.stream().filter(sample -> !verifier.isValid(sample)).count();
        return bogus == 0
                ? List.of()
                : List.of(bogus + " of " + samples.size() + " sampled responses have an invalid signature");
    }
}
