package io.headgate.proxy.script;

/**
 * Sends {@code PING} to Redis or Valkey. A server that asks for a password passes. Any other error fails, such as
 * {@code LOADING}, {@code BUSY} and {@code MASTERDOWN}.
 */
public record RedisScript() implements TcpScript {
    @Override
    public ScriptRun newRun() {
        return new Run();
    }

    @Override
    public String identity() {
        return "redis";
    }

    private static final class Run extends ScriptRun {
        /** The length of the input that has no line end. */
        private int searched;

        Run() {
            send("*1\r\n$4\r\nPING\r\n");
        }

        @Override
        boolean advance() {
            int end = input.indexOf("\n", searched);
            if (end < 0) {
                searched = input.length();
                return false;
            }
            String line = consume(end).strip();
            if (line.equals("+PONG") || line.startsWith("-NOAUTH ") || line.startsWith("-NOPERM ")) {
                pass();
            } else if (line.matches("-[A-Z]+ .*")) {
                fail("Redis: " + printable(line.substring(1)));
            } else {
                fail("the endpoint does not speak the Redis protocol");
            }
            return true;
        }

        @Override
        public String awaited() {
            return "the reply to PING";
        }
    }
}
