package io.headgate.proxy.script;

import java.util.Set;

/**
 * Logs in to MySQL or MariaDB without a password, and quits. Source: "Connection Phase" in the documentation of MySQL's
 * client/server protocol.
 *
 * <p>Reading the greeting would show as much. But the server counts each abandoned handshake, and blocks the host after
 * {@code max_connect_errors} of them. A denied login does not count, and passes the check.
 *
 * @param user in ASCII
 */
public record MysqlScript(String user) implements TcpScript {
    public static final String DEFAULT_USER = "headgate";

    /** A packet's length and sequence number. */
    private static final int HEADER_BYTES = 4;

    // The first byte of a packet.
    private static final char OK = 0;
    private static final char MORE_AUTH_DATA = 1;
    private static final char GREETING = 10;
    private static final char AUTH_SWITCH = 0xfe;
    private static final char ERROR = 0xff;

    private static final String COM_QUIT = "\1";

    /** CLIENT_LONG_PASSWORD, CLIENT_PROTOCOL_41, CLIENT_SECURE_CONNECTION and CLIENT_PLUGIN_AUTH. */
    private static final int CAPABILITIES = 0x1 | 0x200 | 0x8000 | 0x80000;

    private static final char UTF8_GENERAL_CI = 33;

    /** The SQLSTATE of a denied login. */
    private static final String ACCESS_DENIED = "#28000";

    /** Other errors that reject only this login: it lacks an authentication plugin, or TLS. */
    private static final Set<Integer> LOGIN_ERRORS = Set.of(1251, 3159);

    @Override
    public ScriptRun newRun() {
        return new Run(user);
    }

    @Override
    public String identity() {
        return "mysql " + user;
    }

    private static String littleEndian(int value, int bytes) {
        var text = new StringBuilder();
        for (int i = 0; i < bytes; i++) {
            text.append((char) ((value >> (8 * i)) & 0xff));
        }
        return text.toString();
    }

    private static final class Run extends ScriptRun {
        private final String user;
        private boolean isGreeted;

        Run(String user) {
            this.user = user;
        }

        @Override
        boolean advance() {
            if (input.length() < HEADER_BYTES) {
                return false;
            }
            int length = input.charAt(0) | input.charAt(1) << 8 | input.charAt(2) << 16;
            int nextSequence = input.charAt(3) + 1;
            if (length == 0 || length > MAX_RECEIVED_BYTES) {
                failAsForeign();
            } else if (input.length() < HEADER_BYTES + length) {
                return false;
            } else {
                handle(consume(HEADER_BYTES + length).substring(HEADER_BYTES), nextSequence);
            }
            return true;
        }

        private void handle(String packet, int nextSequence) {
            char type = packet.charAt(0);
            if (type == ERROR && packet.length() >= 3) {
                error(packet.charAt(1) | packet.charAt(2) << 8, packet.substring(3));
            } else if (!isGreeted && type == GREETING) {
                isGreeted = true;
                sendPacket(nextSequence, login());
            } else if (isGreeted && type == AUTH_SWITCH) {
                sendPacket(nextSequence, "");
            } else if (isGreeted && type == OK) {
                sendPacket(0, COM_QUIT);
                pass();
            } else if (isGreeted && type == MORE_AUTH_DATA) {
                pass();
            } else {
                failAsForeign();
            }
        }

        private String login() {
            return littleEndian(CAPABILITIES, 4)
                    + littleEndian(MAX_RECEIVED_BYTES, 4)
                    + UTF8_GENERAL_CI
                    + "\0".repeat(23)
                    + user
                    + "\0\0mysql_native_password\0";
        }

        private void error(int code, String text) {
            if (isGreeted && (text.startsWith(ACCESS_DENIED) || LOGIN_ERRORS.contains(code))) {
                pass();
            } else {
                fail("MySQL error " + code + ": " + printable(text.replaceFirst("^#.{5}", "")));
            }
        }

        private void sendPacket(int sequence, String payload) {
            send(littleEndian(payload.length(), 3) + littleEndian(sequence, 1) + payload);
        }

        private void failAsForeign() {
            fail("the endpoint does not speak the MySQL protocol");
        }

        @Override
        public String awaited() {
            return isGreeted ? "the reply to the login" : "the server's greeting";
        }
    }
}
