package io.headgate.member;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.headgate.base.ErrorText;
import io.headgate.store.MemberStatus;
import io.headgate.telemetry.DisplayText;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats the store's keys, values and IDs as text. Stateless. */
public final class StoreText {
    private static final Pattern OCTET = Pattern.compile("[\\x80-\\xff]");

    private StoreText() {}

    /** For people, on one line: UTF-8 as text, otherwise each octet beyond ASCII as {@code \xNN}. */
    public static String shown(ByteString bytes) {
        Charset charset = bytes.isValidUtf8() ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
        String text = bytes.toString(charset).replace("\\", "\\\\");
        return DisplayText.text(bytes.isValidUtf8() ? text : OCTET.matcher(text).replaceAll(StoreText::octet));
    }

    private static String octet(MatchResult found) {
        return Matcher.quoteReplacement("\\x")
                + HexFormat.of().toHexDigits((byte) found.group().charAt(0));
    }

    /** For programs: under {@code name} if it is UTF-8, in Base64 under {@code nameBase64} if not. */
    public static void put(Map<String, Object> into, String name, ByteString bytes) {
        if (bytes.isValidUtf8()) {
            into.put(name, bytes.toStringUtf8());
        } else {
            into.put(name + "Base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
        }
    }

    /** The warning for a member that is reachable from other machines and does not authenticate its clients. */
    public static final String OPEN_TO_ANYBODY =
            "the store does not require client certificates from your own CA, so any client that reaches it can read"
                    + " and change everything, including the configuration and the nodes' secret. Start it with"
                    + " --client-ca FILE, or enable authentication with etcdctl auth enable.";

    /** Returns the start-up line with a member's size, quota and memory limits. */
    public static String sizes(StoreMember member) {
        MemberStatus status = member.member().status();
        return "store: " + mebibytes(status.storeBytes()) + " of " + mebibytes(status.quotaBytes()) + " MiB, "
                + mebibytes(status.liveBytes()) + " without history; cache: " + mebibytes(member.cacheBytes())
                + " MiB; heap: " + mebibytes(status.heapBytes()) + " MiB";
    }

    static long mebibytes(long bytes) {
        return Math.ceilDiv(bytes, 1 << 20);
    }

    /** An id of a member, cluster or lease as all clients of the API write it: hexadecimal. */
    public static String id(long id) {
        return Long.toHexString(id);
    }

    /** Describes a failed call in one line. */
    public static String reason(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            // gRPC's own description is a trace of its load balancer.
            return "timed out";
        }
        Throwable cause = status.getCause();
        if (cause != null) {
            // gRPC's own description is "io exception" and a dump of its channel pipeline.
            return ErrorText.of(cause);
        }
        return status.getDescription() == null ? status.getCode().toString() : status.getDescription();
    }
}
