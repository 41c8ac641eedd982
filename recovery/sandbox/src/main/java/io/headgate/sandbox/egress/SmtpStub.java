package io.headgate.sandbox.egress;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The minimal server side of SMTP (RFC 5321) that accepts a message: one line in, one reply out. It accepts any
 * password and does not store it. Confined to one connection.
 */
final class SmtpStub {
    static final String GREETING = "220 sink ESMTP\r\n";

    /** The least that every server has to take; more are taken and not listed. */
    private static final int MAX_RECIPIENTS = 100;

    /** What comes next; one of the others returns to COMMAND. */
    private enum Expected {
        COMMAND,
        USER,
        PASSWORD,
        CONTENT
    }

    private final boolean isSecure;
    private Expected expected = Expected.COMMAND;
    private String from = "";
    private final List<String> to = new ArrayList<>();
    private final StringBuilder content = new StringBuilder();
    private boolean isComplete;
    private boolean isOver;
    private boolean turnsToTls;

    /** @param isSecure whether there is TLS around it already */
    SmtpStub(boolean isSecure) {
        this.isSecure = isSecure;
    }

    /** The reply with its line end; empty if the other side is to go on. */
    String answer(String line) {
        isComplete = false;
        return switch (expected) {
            case COMMAND -> command(line);
            case USER -> expect(Expected.PASSWORD, "334 UGFzc3dvcmQ6\r\n");
            case PASSWORD -> expect(Expected.COMMAND, "235 OK\r\n");
            case CONTENT -> content(line);
        };
    }

    private String expect(Expected next, String reply) {
        expected = next;
        return reply;
    }

    private String command(String line) {
        String verb = line.split(" ", 2)[0].toUpperCase(Locale.ROOT);
        return switch (verb) {
            case "EHLO" ->
                "250-sink\r\n250-8BITMIME\r\n250-SMTPUTF8\r\n" + (isSecure ? "" : "250-STARTTLS\r\n")
                        + "250 AUTH PLAIN LOGIN\r\n";
            case "STARTTLS" -> {
                turnsToTls = !isSecure;
                yield isSecure ? "503 TLS is there already\r\n" : "220 go ahead\r\n";
            }
            case "AUTH" -> authenticate(line.toUpperCase(Locale.ROOT));
            case "MAIL" -> {
                reset();
                from = mailbox(line);
                yield "250 OK\r\n";
            }
            case "RCPT" -> {
                if (to.size() < MAX_RECIPIENTS) {
                    to.add(PayloadText.cut(mailbox(line)));
                }
                yield "250 OK\r\n";
            }
            case "DATA" ->
                to.isEmpty() ? "503 RCPT comes first\r\n" : expect(Expected.CONTENT, "354 end with a dot\r\n");
            case "QUIT" -> {
                isOver = true;
                yield "221 bye\r\n";
            }
            case "RSET" -> {
                reset();
                yield "250 OK\r\n";
            }
            case "HELO", "NOOP" -> "250 OK\r\n";
            default -> "502 not implemented\r\n";
        };
    }

    private String authenticate(String line) {
        if (line.startsWith("AUTH LOGIN")) {
            return line.equals("AUTH LOGIN")
                    ? expect(Expected.USER, "334 VXNlcm5hbWU6\r\n")
                    : expect(Expected.PASSWORD, "334 UGFzc3dvcmQ6\r\n");
        }
        return line.equals("AUTH PLAIN") ? expect(Expected.PASSWORD, "334 \r\n") : "235 OK\r\n";
    }

    private static String mailbox(String line) {
        int open = line.indexOf('<');
        int close = line.indexOf('>', open + 1);
        return open < 0 || close < 0 ? line : line.substring(open + 1, close);
    }

    private void reset() {
        from = "";
        to.clear();
        content.setLength(0);
    }

    private String content(String line) {
        if (line.equals(".")) {
            isComplete = true;
            return expect(Expected.COMMAND, "250 OK\r\n");
        }
        if (content.length() < PayloadText.MAX_OCTETS) {
            content.append(line.startsWith(".") ? line.substring(1) : line).append('\n');
        }
        return "";
    }

    /** Whether the last line ended a mail. */
    boolean isComplete() {
        return isComplete;
    }

    /** Whose mail to whom: {@code mail from a@x.example to b@y.example, c@y.example}. */
    String what() {
        return "mail from " + from + " to " + String.join(", ", to);
    }

    /** How the mail begins, with its head. */
    String content() {
        return content.toString();
    }

    boolean isOver() {
        return isOver;
    }

    /** Whether a handshake comes next, and then a dialog of its own. */
    boolean turnsToTls() {
        return turnsToTls;
    }
}
