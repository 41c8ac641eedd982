package io.headgate.pki;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * One block of a PEM file, from its BEGIN line to its END line.
 *
 * @param label such as {@code CERTIFICATE}
 * @param headers lines before the content (RFC 1421), by which old encrypted keys say that they are
 * @param base64 the content, with its white space
 */
record PemBlock(String label, String headers, String base64) {
    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";

    /** Twice the longest in use. */
    private static final int MAX_LABEL = 64;

    /**
     * All blocks of a text, in their order. What is around them is skipped, and an END may have the next BEGIN right
     * behind it, as where files without a last line end were joined. Linear time.
     *
     * @throws IllegalArgumentException if a block does not end
     */
    static List<PemBlock> in(String text) {
        List<PemBlock> blocks = new ArrayList<>();
        int from = text.indexOf(BEGIN);
        while (from >= 0) {
            int labelEnd = text.indexOf(DASHES, from + BEGIN.length());
            if (labelEnd < 0) {
                return blocks;
            }
            String label = text.substring(from + BEGIN.length(), labelEnd);
            if (!isLabel(label)) {
                from = text.indexOf(BEGIN, labelEnd);
                continue;
            }
            String endLine = "-----END " + label + DASHES;
            int end = text.indexOf(endLine, labelEnd);
            if (end < 0) {
                throw new IllegalArgumentException("BEGIN " + label + " has no END line");
            }
            blocks.add(of(label, text.substring(labelEnd + DASHES.length(), end)));
            from = text.indexOf(BEGIN, end + endLine.length());
        }
        return blocks;
    }

    private static boolean isLabel(String text) {
        return text.length() <= MAX_LABEL && text.indexOf('\n') < 0;
    }

    private static PemBlock of(String label, String body) {
        // Base64 has no colon, each header has one.
        int lastHeader = body.lastIndexOf(':');
        int contentFrom = lastHeader < 0 ? 0 : body.indexOf('\n', lastHeader);
        return contentFrom < 0
                ? new PemBlock(label, body, "")
                : new PemBlock(label, body.substring(0, contentFrom), body.substring(contentFrom));
    }

    boolean isCertificate() {
        // OpenSSL's labels with additions for itself behind the certificate, and from before RFC 7468.
        return label.equals("CERTIFICATE") || label.equals("TRUSTED CERTIFICATE") || label.equals("X509 CERTIFICATE");
    }

    /** Certificates in an envelope, as Windows exports them. */
    boolean isBundle() {
        return label.equals("PKCS7") || label.equals("CMS");
    }

    boolean isPrivateKey() {
        return label.endsWith("PRIVATE KEY");
    }

    boolean isEncrypted() {
        return label.equals("ENCRYPTED PRIVATE KEY") || headers.contains("ENCRYPTED");
    }

    /**
     * The content.
     *
     * @throws IllegalArgumentException if it is not Base64
     */
    byte[] content() {
        byte[] digits = new byte[base64.length()];
        int length = 0;
        for (int i = 0; i < base64.length(); i++) {
            char each = base64.charAt(i);
            if (each > ' ') {
                digits[length++] = (byte) each;
            }
        }
        return Base64.getDecoder().decode(Arrays.copyOf(digits, length));
    }

    /** Without the content, which may be a secret. */
    @Override
    public String toString() {
        return label;
    }
}
