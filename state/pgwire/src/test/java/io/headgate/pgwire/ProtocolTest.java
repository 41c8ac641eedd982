package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pgwire.PgAuthenticator.AuthResult;
import io.headgate.pgwire.PgClientMessage.Bind;
import io.headgate.pgwire.PgClientMessage.Execute;
import io.headgate.pgwire.PgClientMessage.Parse;
import io.headgate.pgwire.PgClientMessage.Query;
import io.headgate.pgwire.PgClientMessage.Sync;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlUser;
import io.headgate.sql.type.Types;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Message sequences that drivers send, with the responses of PostgreSQL 15. */
final class ProtocolTest {
    private final EphemeralMember member = new EphemeralMember();
    private final SqlEngine engine = new SqlEngine(new MemberStore(member, Duration.ofSeconds(30)), List::of);
    private final PgWireServer server;
    private final Socket socket;

    ProtocolTest() throws IOException {
        server = new PgWireServer(
                new ServerSocket(0, 1, InetAddress.getLoopbackAddress()),
                new PgWireServer.Settings(1, null, false),
                login -> login.password() == null
                        ? new AuthResult.PasswordRequired()
                        : new AuthResult.Admitted(client -> engine.open(new SqlUser(login.user(), true, true), client)),
                /* node= */ 7,
                _ -> {});
        socket = new Socket(server.address().getAddress(), server.address().getPort());
        socket.setSoTimeout(60_000);
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        server.close();
        engine.close();
        member.close();
    }

    @Test
    void newerProtocolIsDowngradedBeforeAuthentication() throws IOException {
        assertThat(connect(2, Map.of("user", "ada", "_pq_.x", "1")))
                .containsExactly("version 196608, 1 unknown", "authentication 3", "authentication 0");
    }

    @Test
    void deallocateFreesOneStatementOrAllNamedOnes() throws IOException {
        connect();
        exchange(parse("a"), parse("B"), parse("prepare"), parse("c"), new Sync());
        assertThat(query("deallocate A; deallocate prepare \"B\"; deallocate prepare"))
                .containsExactly("DEALLOCATE", "DEALLOCATE", "DEALLOCATE");
        assertThat(query("deallocate a")).containsExactly("error 26000");
        assertThat(execute("B")).containsExactly("error 26000");
        assertThat(execute("c")).containsExactly("row 1", "SELECT 1");

        exchange(parse(""), new Parse("free", "deallocate prepare all", List.of()), new Sync());
        assertThat(execute("free")).containsExactly("DEALLOCATE ALL");
        assertThat(execute("c")).containsExactly("error 26000");
        assertThat(execute("")).containsExactly("row 1", "SELECT 1");
    }

    @Test
    void deallocateInAFailedTransactionFreesNothing() throws IOException {
        connect();
        exchange(parse("a"), new Sync());
        query("begin; select 1 / 0");
        assertThat(query("deallocate a")).containsExactly("error 25P02");
        query("rollback");
        assertThat(execute("a")).containsExactly("row 1", "SELECT 1");
    }

    @Test
    void discardAllResetsTheSessionOutsideATransaction() throws IOException {
        connect(0, Map.of("user", "ada", "application_name", "shop"));
        exchange(parse("a"), new Sync());
        query("declare held cursor with hold for select 1");
        assertThat(query("begin; discard all")).containsExactly("BEGIN", "error 25001");
        query("rollback");
        assertThat(execute("a")).containsExactly("row 1", "SELECT 1");

        query("set statement_timeout = 9000");
        var discard = new Parse("", "discard all", List.of());
        assertThat(exchange(discard, bind("", ""), new Execute("", 0), parse("b"), new Sync()))
                .containsExactly("DISCARD ALL");
        assertThat(execute("a")).containsExactly("error 26000");
        assertThat(query("fetch held")).containsExactly("error 34000");
        assertThat(query("show statement_timeout")).containsExactly("row 0", "SHOW");
        assertThat(query("show application_name")).containsExactly("row shop", "SHOW");
    }

    @Test
    void statementLimitCountsOnlyNamedStatementsThatStillExist() throws IOException {
        connect();
        for (int i = 0; i < SqlLimits.MAX_PREPARED_STATEMENTS; i++) {
            assertThat(exchange(new Parse("s" + i, "", List.of()), new Sync())).isEmpty();
        }
        assertThat(exchange(parse("more"), new Sync())).containsExactly("error 54000");
        assertThat(exchange(parse(""), new Sync())).isEmpty();
        query("deallocate s0");
        assertThat(exchange(parse("more"), new Sync())).isEmpty();
    }

    @Test
    void statementsPortalsAndCursorsHaveTheirOwnSqlStates() throws IOException {
        connect();
        assertThat(exchange(parse("a"), parse("a"), new Sync())).containsExactly("error 42P05");
        assertThat(exchange(bind("p", "a"), bind("p", "a"), new Sync())).containsExactly("error 42P03");
        assertThat(exchange(new Execute("missing", 0), new Sync())).containsExactly("error 34000");
        assertThat(query("close missing")).containsExactly("error 34000");
        assertThat(query("declare c cursor for select 1; declare c cursor for select 1"))
                .containsExactly("DECLARE CURSOR", "error 42P03");
    }

    @Test
    void untypedBinaryParameterIsStoredUnchanged() throws IOException {
        connect();
        query("create table files (id int primary key, body bytea)");
        // The first is not UTF-8; the second would be an escape sequence in text.
        for (String hex : List.of("89504e47ff", "5c783431")) {
            for (String sql : List.of(
                    "insert into files values (1, $1) returning id",
                    "insert into files as f (body, id) values (null, 0 + 2), ($1, 1) returning id",
                    "insert into files (id, body) select 1, $1",
                    "insert into files values (1, $1::bytea)",
                    "insert into files values (1, cast($1 as bytea))",
                    "insert into files values (3, null) on conflict (id) do update set id = 1, body = $1",
                    "update files set id = 1, body = $1 returning id",
                    "update files set id = 1, body = coalesce($1, body)",
                    "update files set id = 1, body = $1 from (select 3 as n) other where id = n")) {
                query("delete from files; insert into files values (3, null)");
                assertThat(executeBinary(sql, hex)).as(sql).noneMatch(line -> line.startsWith("error"));
                assertThat(query("select body from files where id = 1"))
                        .as(sql)
                        .containsExactly("row \\x" + hex, "SELECT 1");
            }
            assertThat(executeBinary("delete from files where body = $1 returning id", hex))
                    .containsExactly("row 1", "DELETE 1");
        }
    }

    @Test
    void typedByteaParameterKeepsItsBytesInExpressions() throws IOException {
        connect();
        query("create table files (id int primary key, body bytea)");
        Map<String, String> results = Map.of(
                "update files set body = body || $1",
                "ffd88081",
                "update files set body = case when id = 1 then $1 end",
                "8081",
                "update files set body = v.b from (values (1, $1), (2, $1)) v (i, b) where i = id",
                "8081",
                "update files set body = v.b || body from (select $1 as b) v",
                "8081ffd8",
                "insert into files values (1, $1) on conflict (id) do update set body = files.body || $1",
                "ffd88081");
        for (String sql : results.keySet()) {
            query("delete from files; insert into files values (1, '\\xffd8')");
            assertThat(executeWith(sql, "8081", List.of(true), Types.BYTEA.oid()))
                    .as(sql)
                    .noneMatch(line -> line.startsWith("error"));
            assertThat(query("select body from files"))
                    .as(sql)
                    .containsExactly("row \\x" + results.get(sql), "SELECT 1");
        }
    }

    @Test
    void resetQueryOfAsyncpgPoolSucceeds() throws IOException {
        connect();
        assertThat(query("SELECT pg_advisory_unlock_all();\nCLOSE ALL;\nUNLISTEN *;\nRESET ALL;"))
                .containsExactly("row ", "SELECT 1", "CLOSE CURSOR ALL", "UNLISTEN", "RESET");
    }

    @Test
    void untypedParameterIsParsedAsJsonNextToAJsonColumn() throws IOException {
        connect();
        query("create table carts (id int primary key, items jsonb)");
        assertThat(executeText("insert into carts values (1, $1::jsonb) returning items", "5b375d"))
                .containsExactly("row [7]", "INSERT 0 1");
        for (String value : List.of("coalesce($1, '{}'::jsonb)", "case when id = 1 then $1 else '{}'::jsonb end")) {
            assertThat(executeText("update carts set items = " + value + " returning items", "5b375d"))
                    .containsExactly("row [7]", "UPDATE 1");
        }
        assertThat(executeText("delete from carts where items = $1 returning id", "5b375d"))
                .containsExactly("row 1", "DELETE 1");
    }

    @Test
    void textParameterThatIsNotUtf8IsRejected() throws IOException {
        connect();
        assertThat(executeBinary("select $1::text", "89ff")).containsExactly("error 22021");
        assertThat(executeText("select $1::text", "89ff")).containsExactly("error 22021");
    }

    @Test
    void aSuspendedPortalContinuesUntilItsTransactionEnds() throws IOException {
        connect();
        query("begin");
        var numbers = new Parse("", "select generate_series(1, 1000000000)", List.of());
        assertThat(exchange(numbers, bind("p", ""), new Execute("p", 2), new Sync()))
                .containsExactly("row 1", "row 2");
        assertThat(query("select 7")).containsExactly("row 7", "SELECT 1");
        assertThat(exchange(new Execute("p", 40), new Sync())).hasSize(40).endsWith("row 42");
        assertThat(query("move 8 p; fetch p")).containsExactly("MOVE 8", "row 51", "FETCH 1");
        query("commit");
        assertThat(exchange(new Execute("p", 1), new Sync())).containsExactly("error 34000");
    }

    @Test
    void aDeclaredCursorIsAPortal() throws IOException {
        connect();
        query("begin; declare c cursor for select generate_series(1, 3)");
        assertThat(exchange(new Execute("c", 2), new Sync())).containsExactly("row 1", "row 2");
        assertThat(query("fetch c")).containsExactly("row 3", "FETCH 1");
    }

    @Test
    void aTerminatedSessionIsDisconnectedAndLosesItsLocks() throws IOException {
        connect();
        query("select pg_advisory_lock(1)");
        try (SqlSession admin = engine.open(new SqlUser("admin", /* mayWrite= */ true, /* mayReadAll= */ true))) {
            String sql = "select pg_terminate_backend(pid, 60000) and pg_try_advisory_lock(1)"
                    + " from pg_stat_activity where client_addr = '127.0.0.1'";
            try (SqlResult result = admin.prepare(sql, List.of()).execute(List.of())) {
                assertThat(result.next()).isTrue();
                assertThat(result.value(0)).isEqualTo(true);
            }
        }
        assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                .contains("FATAL", "57P01");
    }

    @Test
    void anIdleTransactionIsEndedAfterItsTimeout() throws IOException {
        connect();
        query("begin; set idle_in_transaction_session_timeout = 1");
        assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                .contains("FATAL", "25P03");
    }

    private static Parse parse(String name) {
        return new Parse(name, "select 1", List.of());
    }

    private static Bind bind(String portal, String statement) {
        return new Bind(portal, statement, PgFormats.TEXT, List.of(), PgFormats.TEXT);
    }

    private void connect() throws IOException {
        assertThat(connect(0, Map.of("user", "ada"))).containsExactly("authentication 3", "authentication 0");
    }

    private List<String> connect(int minor, Map<String, String> settings) throws IOException {
        return exchange(new PgClientMessage.StartUp(3, minor, settings), new PgClientMessage.Password("secret"));
    }

    private List<String> query(String sql) throws IOException {
        return exchange(new Query(sql));
    }

    private List<String> execute(String statement) throws IOException {
        return exchange(bind("", statement), new Execute("", 0), new Sync());
    }

    private List<String> executeBinary(String sql, String hex) throws IOException {
        return executeWith(sql, hex, List.of(true), /* type= */ 0);
    }

    private List<String> executeText(String sql, String hex) throws IOException {
        return executeWith(sql, hex, List.of(false), /* type= */ 0);
    }

    private List<String> executeWith(String sql, String hex, List<Boolean> areBinary, int type) throws IOException {
        var bind = new Bind(
                "",
                "",
                new PgFormats(areBinary),
                List.of(ByteBuffer.wrap(HexFormat.of().parseHex(hex))),
                PgFormats.TEXT);
        return exchange(new Parse("", sql, List.of(type)), bind, new Execute("", 0), new Sync());
    }

    /** Sends messages, and returns a summary of the responses up to ReadyForQuery. */
    private List<String> exchange(PgClientMessage... messages) throws IOException {
        socket.getOutputStream().write(FrontendMessages.bytes(List.of(messages)));
        var in = new DataInputStream(socket.getInputStream());
        var responses = new ArrayList<String>();
        while (true) {
            int type = in.readByte();
            byte[] bytes = in.readNBytes(in.readInt() - 4);
            ByteBuffer body = ByteBuffer.wrap(bytes);
            String text = new String(bytes, StandardCharsets.ISO_8859_1);
            switch (type) {
                case 'v' -> responses.add("version " + body.getInt() + ", " + body.getInt() + " unknown");
                case 'R' -> responses.add("authentication " + body.getInt());
                case 'D' -> responses.add("row " + text.substring(Short.BYTES + Integer.BYTES));
                case 'C' -> responses.add(text.substring(0, text.length() - 1));
                case 'E' ->
                    responses.add(
                            "error " + text.substring(text.indexOf("\0C") + 2).substring(0, 5));
                case 'Z' -> {
                    return responses;
                }
                default -> {}
            }
        }
    }
}
