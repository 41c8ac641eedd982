package io.headgate.cli.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the commands on files that define objects. */
@Tag("slow")
final class DefinedObjectTest {
    private static final String STOCK = """
            objects:
              shop:
                state: { stock: 100 }
                operations:
                  reserve:
                    parameters: { n: [1] }
                    guard: stock >= n
                    effect: { stock: stock - n }
                invariants:
                  not-oversold: stock >= 0
            claims:
              c: { piece: shop, expect: free }
            """;

    private static final String CART = """
            objects:
              cart:
                merge: timestamp
                state: { items: { a: 0 } }
                operations:
                  bump:
                    guard: "'a' in items && items.a < 2"
                    effect: { items: "items.put('a', items.a + 1)" }
                  clear:
                    effect: { items: "{}" }
                invariants: { small: size(items) <= 1 }
            claims:
              c: { piece: cart }
            """;

    @TempDir
    private Path directory = Path.of("");

    private int exitCode;

    private String run(String yaml, String... command) throws IOException {
        return run(yaml.getBytes(StandardCharsets.UTF_8), command);
    }

    private String run(byte[] content, String... command) throws IOException {
        var arguments = new ArrayList<>(List.of(command));
        arguments.add(Files.write(directory.resolve("f.yaml"), content).toString());
        var out = new StringWriter();
        exitCode = new CommandLine(new CoordinationCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(arguments.toArray(String[]::new));
        return out.toString().replace(directory + "/", "").replaceAll("(?m)^searching .*\n", "");
    }

    private JsonNode json(String yaml, String command) throws IOException {
        return new JsonMapper().readTree(run(yaml, command, "-o", "json"));
    }

    @Test
    void aLimitThatIsFarFromTheInitialStateIsReachedBySerialRuns() throws IOException {
        assertThat(run(STOCK, "explain")).isEqualTo("""
                c: needs coordination: reserve conflicts with itself, and the invariant not-oversold breaks; \
                2 operations show it, after 99 in sequence

                  First, one at a time: 99 times reserve(n = 1) at p
                  Every replica then has stock = 1
                  1. p runs reserve(n = 1), and has stock = 0
                  2. q, unaware of 1, runs reserve(n = 1), and has stock = 0
                  Merged in the order 1, 2: stock = -1
                  This breaks the invariant not-oversold: stock >= 0
                  Every operation must be ordered: reserve.

                """);
    }

    @Test
    void aConflictOfThreeIsFoundFromALaterState() throws IOException {
        assertThat(run(STOCK.replace("stock >= n", "stock > n"), "check"))
                .contains("3 operations show it, after 98 in sequence");
    }

    @Test
    void aVerdictOfNoCoordinationStatesItsBounds() throws IOException {
        String ordered = STOCK.replace("expect:", "ordered: [reserve], expect:");

        assertThat(run(ordered, "check"))
                .startsWith("c: nothing found that needs coordination, up to 4 operations of 3 processes")
                .contains("initial state: stock = 100", "all 100 that serial runs reach, with up to 4 operations")
                .contains("reserve(n in [1])", "checked: invariant not-oversold, convergence", "model: guard");
        assertThat(exitCode).isZero();
        assertThat(json(ordered, "check").at("/0/bounds").toString()).isEqualTo("""
                {"operations":4,"processes":3,"initialState":{"stock":100},"laterStates":100,"laterOperations":4,\
                "allStates":true,"parameters":{"reserve":{"n":[1]}},"merge":"commutative"}""");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stock: 100 | stock: 1000000        | f.yaml:7:22 objects.shop.operations.reserve.guard: the comparison
            stock: 100 | stock: 1000000        | was always true, so the search may not have reached this limit
            stock: 100 | stock: 0              | f.yaml:5:7 objects.shop.operations.reserve: never ran
            expect:    | processes: 1, expect: | f.yaml:12:3 claims.c: these bounds allow no concurrent operations
            """)
    void aSearchThatMissedThePointIsInconclusive(String from, String to, String expected) throws IOException {
        assertThat(run(STOCK.replace(from, to), "check"))
                .startsWith("c: inconclusive")
                .contains(expected);
        assertThat(exitCode).isEqualTo(1);
    }

    @Test
    void anInconclusiveClaimFailsWithoutAnExpectationToo() throws IOException {
        assertThat(run(STOCK.replace("100", "1000000").replace(", expect: free", ""), "check"))
                .startsWith("c: inconclusive")
                .contains("only the nearest 1000 ");
        assertThat(exitCode).isEqualTo(1);
    }

    @Test
    void aRemedySaysWhatMustBeOrderedWithWhat() throws IOException {
        assertThat(run("""
                objects:
                  saga:
                    state: { paid: false, sent: false, refunded: false }
                    operations:
                      pay: { effect: { paid: true } }
                      ship: { guard: "paid && !refunded", effect: { sent: true } }
                      refund: { guard: "paid && !sent", effect: { refunded: true } }
                    invariants: { ok: "!(sent && refunded)" }
                claims: { c: { piece: saga } }
                """, "explain"))
                .contains("must synchronize with every site", "through one leader: refund and ship.");
    }

    @Test
    void progressOfASearchWithoutABudgetSaysHowToShortenIt() {
        var progress = new ClaimProgress(
                Claims.read(STOCK.replace("expect: free", "operations: 8")).getFirst());
        progress.accept(6);

        assertThat(progress.get()).endsWith("of 6 operations (to finish sooner, set operations below 6)");
    }

    @Test
    void aMissingGuardIsNoticedEvenIfTheLimitIsOutOfReach() throws IOException {
        assertThat(run(STOCK.replace("guard: stock >= n", "").replace("100", "1000000"), "check"))
                .startsWith("c: inconclusive")
                .contains("f.yaml:10:27 objects.shop.invariants.not-oversold: the comparison >= came closer");
    }

    @Test
    void aMissingGuardIsAnErrorWithAScenario() throws IOException {
        assertThat(run(STOCK.replace("guard: stock >= n", ""), "check"))
                .startsWith("f.yaml:10:21 objects.shop.invariants.not-oversold: operations break this invariant")
                .contains("Add a guard to reserve", "100 times reserve", "stock = -1");
        assertThat(exitCode).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stock: 100      | stock: -1             | 10:21 | false in the initial state stock = -1
            stock: 100      | stock: 1.5            | 3:21  | 1.5 is a decimal number
            stock: 100      | stock: 100, id: 1     | 3:26  | id is reserved
            stock: 100      | stock: 100, a-b: 1    | 3:26  | invalid variable name
            stock >= n      | stock >= m            | 7:25  | unknown variable m
            stock >= n      | stock >= >            | 7:25  | CEL syntax error: unexpected >
            stock >= n      | stock - n             | 7:16  | has type int (expected: bool)
            stock >= n      | !(stock < n)          | 7:16  | Put an expression in double quotes
            stock >= n      | n > 0 ? true : false  | 7:29  | Put an expression in double quotes
            stock >= n      | stock\u00a0>= n       | 7:21  | unexpected \\u00a0
            stock - n       | [n][0]                | 8:29  | Put an expression in double quotes
            stock >= n      | 9 / (stock - 98) >= 0 | 7:16  | by zero, for reserve(n = 1), in the state stock = 98
            stock >= n      | !shut && stock >= n   | 7:23  | Put an expression in double quotes
            stock >= n      | !(stock < n)          | 7:16  | YAML reads a leading ! as a tag.
            stock >= n      | id != 'p #1'          | 7:22  | contains ": " or " #"
            stock - n       | max(stock - n, 0)     | 8:39  | Put an expression in double quotes
            stock: 100      | stock: "100"          | 7:22  | >= cannot be applied to string and int. A number in quotes
            stock >= 0      | 0 <= stock <= 3       | 10:32 | write a <= b && b <= c
            stock >= 0      | stock != '-1'         | 10:27 | compares int with string, which are never equal
            stock >= n      | process == 'P'        | 7:24  | process is never 'P' (expected: one of p, q,
            stock >= n      | process in ['p', 'Q'] | 7:24  | process is never 'Q'
            stock >= n      | n > 0 && [n].add(1)   | 7:32  | write l.union([x])
            guard: stock >= n | <<: { guard: true } | 7:9   | the merge key << is not supported
            stock: stock -  | stok: stock -         | 8:19  | not a state variable (expected: one of stock)
            stock - n       | dyn(true)             | 8:26  | the value is true (expected: int)
            stock - n       | [n]                   | 8:26  | a list (expected: a CEL expression
            n: [1]          | n: []                 | 6:26  | a list of the values to try
            n: [1]          | n: [1], stock: [1]    | 6:31  | stock is already a variable
            stock >= 0      | process == 'p'        | 10:21 | unknown variable process
            not-oversold: stock >= 0 | {}           | 3:5   | the object promises nothing
            piece: shop     | piece: shopp          | 12:15 | did you mean shop?
            expect: free    | size: 2               | 12:21 | applies only to a built-in object
            expect: free    | promise: causal       | 12:30 | no operation of the object has one
            expect: free    | with: shares          | 12:27 | one of none, leader, majority, lease
            expect: free    | ordered: [reserv]     | 12:31 | did you mean reserve?
            piece: shop     | piece: log, states: 2 | 12:20 | applies only to an object that the file defines
            n: [1] | n: [1, 2, 3, 4], a: [1, 2, 3, 4], b: [1, 2, 3, 4] | 3:5 | 64 combinations
            """)
    void anErrorHasItsPlace(String from, String to, String position, String message) throws IOException {
        assertThat(run(STOCK.replace(from, to), "check"))
                .startsWith("f.yaml:" + position)
                .contains(message);
        assertThat(exitCode).isEqualTo(1);
    }

    @Test
    void anEffectThatFailsOnAMergedStateIsAFindingWithItsPlace() throws IOException {
        assertThat(run(CART, "explain"))
                .startsWith("c: needs coordination: bump conflicts with clear, and an expression fails (f.yaml:8:26 ")
                .contains("no such key: 'a', for bump, in the state items = {}", "2. q, unaware of 1, runs");
    }

    @Test
    void effectsThatDoNotCommuteAreReportedUnlessTheMergeOrderCoversThem() throws IOException {
        String register = """
                objects:
                  register:
                    state: { value: 0 }
                    operations:
                      write: { parameters: { v: [1, 2] }, effect: { value: v } }
                    invariants: { small: value < 3 }
                claims:
                  c: { piece: register }
                """;
        assertThat(run(register, "explain"))
                .contains("the replicas diverge", "order 1, 2: value = 2", "order 2, 1: value = 1");
        assertThat(run(register.replace("    state:", "    merge: timestamp\n    state:"), "check"))
                .startsWith("c: nothing found");
        assertThat(run(register.replace("    state:", "    merge: arrival\n    state:"), "check"))
                .contains("replicas may differ for ever")
                .doesNotContain("convergence");
    }

    @Test
    void writingAValueThatWasComputedAtTheOriginLosesUpdates() throws IOException {
        String counter = """
                objects:
                  counter:
                    merge: timestamp
                    state: { count: 0, calls: 0 }
                    operations:
                      add:
                        let: { next: count + 1 }
                        effect: { count: next, calls: calls + 1 }
                    invariants: { none-lost: count == calls }
                claims:
                  c: { piece: counter, states: 5 }
                """;
        assertThat(run(counter, "explain")).contains("count = 1, calls = 2");
        assertThat(run(counter.replace("count: next", "count: count + 1"), "check"))
                .startsWith("c: nothing found");
    }

    @Test
    void idsAreFreshSoAnObservedRemoveSetConverges() throws IOException {
        String set = """
                objects:
                  or-set:
                    state: { tags: [] }
                    operations:
                      add: { effect: { tags: "tags.union([id])" } }
                      remove: { let: { seen: tags }, effect: { tags: tags.except(seen) } }
                      contains: { result: "tags != []" }
                claims:
                  c: { piece: or-set, promise: causal, states: 6, processes: 2 }
                """;
        assertThat(run(set, "check")).startsWith("c: nothing found");
        assertThat(run(set.replace("[id]", "[process]"), "check")).contains("the replicas diverge");
    }

    @Test
    void aGrowingListEndsTheCollectionOfStatesWithoutAnError() throws IOException {
        assertThat(run("""
                objects:
                  journal:
                    merge: timestamp
                    state: { entries: [] }
                    operations:
                      append: { effect: { entries: "entries + [1]" } }
                    invariants: { ones: "entries.all(entry, entry == 1)" }
                claims:
                  c: { piece: journal }
                """, "check")).startsWith("c: nothing found").contains("only the nearest 32 ");
    }

    @Test
    void allCommandsWriteJson() throws IOException {
        String sold = STOCK.replace("100", "1").replace("guard:", "result: stock\n        guard:");
        JsonNode explained = json(sold, "explain").get(0);

        assertThat(explained.get("conflicts").toString()).isEqualTo("[\"reserve\"]");
        assertThat(explained.get("enoughToOrder").toString()).isEqualTo("[[\"reserve\"]]");
        assertThat(explained.at("/scenario/steps/1").toString()).isEqualTo("""
                {"process":"q","operation":"reserve(n = 1)","knows":[],"before":{"stock":1},"result":1,\
                "after":{"stock":0}}""");
        assertThat(explained.at("/scenario/merged/0/state/stock").asInt()).isEqualTo(-1);
        assertThat(explained.at("/scenario/invariant").asString()).isEqualTo("not-oversold");
        assertThat(json(sold, "frontier").findValuesAsString("promise"))
                .containsExactly("linearizable", "sequential", "causal");
    }

    @Test
    void aScenarioIsDrawnWithTheNamesOfItsProcesses() throws IOException {
        run(
                STOCK.replace("    state:", "    processes: [eu, us]\n    state:"),
                "explain",
                "--svg",
                directory.toString());

        assertThat(directory.resolve("c.svg")).content().contains(">eu<", ">us<", "2 reserve(n = 1)");
    }

    @Test
    void aFileFromWindowsIsReadAndAHugeOneIsNot() throws IOException {
        assertThat(run(STOCK.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16), "check"))
                .isEqualTo(run(STOCK, "check"));
        assertThat(run(STOCK + " ".repeat(4 << 20), "check")).startsWith("f.yaml: the file is too large");
    }

    @Test
    void progressCountsStatesAndThenHistories() {
        var progress = new ClaimProgress(Claims.read(STOCK).getFirst());
        var texts = new ArrayList<String>();
        ClaimFinding.of(Claims.read(STOCK).getFirst(), false, length -> {
            progress.accept(length);
            texts.add(progress.get());
        });

        assertThat(texts)
                .contains("searching c: 101 start states", "searching c: 2 histories, now those of 2 operations");
    }
}
