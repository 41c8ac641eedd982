package io.headgate.proxy.script;

import java.util.List;

/**
 * Starts a session with PostgreSQL, like {@code pg_isready}. Source: "Frontend/Backend Protocol" in its manual.
 *
 * <p>Only a startup message reveals that a server is starting up, shutting down or full. The server logs nothing if the
 * client disconnects when it is asked for a password, or sends {@code Terminate} in a session that needed none.
 *
 * @param user the name of the role and of the database, in ASCII
 */
public record PostgresqlScript(String user) implements TcpScript {
    public static final String DEFAULT_USER = "postgres";

    /**
     * The beginnings of the SQLSTATEs that reject only this login: authorization, unknown database, missing privilege,
     * and the code that PgBouncer has for all of those.
     */
    private static final List<String> LOGIN_ERRORS = List.of("28", "3D", "42501", "08P01");

    private static final int PROTOCOL_3_0 = 3 << 16;

    /** A message's type and length. */
    private static final int HEADER_BYTES = 5;

    @Override
    public ScriptRun newRun() {
        return new Run(user);
    }

    @Override
    public String identity() {
        return "postgresql " + user;
    }

    private static String int32(int value) {
        return "" + (char) (value >>> 24) + (char) (value >> 16 & 0xff) + (char) (value >> 8 & 0xff)
                + (char) (value & 0xff);
    }

    private static final class Run extends ScriptRun {
        private boolean isAuthenticated;

        Run(String user) {
            String body = int32(PROTOCOL_3_0) + "user\0" + user + "\0application_name\0headgate-health\0\0";
            send(int32(Integer.BYTES + body.length()) + body);
        }

        @Override
        boolean advance() {
            if (input.length() < HEADER_BYTES) {
                return false;
            }
            char type = input.charAt(0);
            int length = input.charAt(1) << 24 | input.charAt(2) << 16 | input.charAt(3) << 8 | input.charAt(4);
            if (length < Integer.BYTES
                    || length > MAX_RECEIVED_BYTES
                    || !(isAuthenticated || type == 'R' || type == 'E')) {
                fail("the endpoint does not speak the PostgreSQL protocol");
                return true;
            }
            if (input.length() <= length) {
                return false;
            }
            String body = consume(1 + length).substring(HEADER_BYTES);
            switch (type) {
                case 'R' -> {
                    isAuthenticated = body.equals(int32(0));
                    if (!isAuthenticated) {
                        pass();
                    }
                }
                case 'E' -> error(body);
                case 'Z' -> {
                    send("X" + int32(Integer.BYTES));
                    pass();
                }
                default -> {}
            }
            return true;
        }

        private void error(String fields) {
            String code = field(fields, "C");
            if (LOGIN_ERRORS.stream().anyMatch(code::startsWith)) {
                pass();
            } else {
                fail("PostgreSQL: " + printable(field(fields, "M")));
            }
        }

        private static String field(String fields, String type) {
            for (String field : fields.split("\0", -1)) {
                if (field.startsWith(type)) {
                    return field.substring(1);
                }
            }
            return "";
        }

        @Override
        public String awaited() {
            return "the reply to the startup message";
        }
    }
}
