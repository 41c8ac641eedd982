package io.headgate.cli.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares built-in objects with the same objects written as expressions. */
@Tag("slow")
final class BuiltInEquivalenceTest {
    private static final Path OBJECTS =
            Path.of("src/test/resources/io/headgate/cli/coordination/built-in-objects.yaml");

    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # piece      | keys of both claims                     | length of the witness
            register     | promise: linearizable                   | 2
            register     | promise: sequential                     | 4
            register     | promise: causal                         | 0
            register     | promise: linearizable, with: leader     | 0
            register     | promise: linearizable, with: lease      | 2
            register     | promise: linearizable, cut-off: true    | 2
            queue        | promise: linearizable                   | 2
            queue        | promise: sequential                     | 3
            queue        | promise: causal                         | 0
            log          | promise: sequential                     | 2
            log          | promise: causal                         | 0
            log          | promise: linearizable, with: majority   | 2
            consensus    | promise: sequential                     | 2
            consensus    | with: leader                            | 0
            seats        | promise: sequential                     | 2
            seats        | promise: causal                         | 0
            limit        | promise: its-own                        | 2
            shares       | operations: 4                           | 0
            lease        | promise: linearizable                   | 2
            chosen-names | promise: sequential                     | 2
            ids          | promise: its-own                        | 0
            snapshot     | promise: sequential                     | 4
            snapshot     | promise: causal                         | 0
            counter      | promise: linearizable                   | 2
            counter      | promise: sequential                     | 4
            counter      | promise: causal                         | 0
            account      | promise: its-own                        | 2
            account      | ordered: [withdraw]                     | 0
            account      | ordered: [pay in]                       | 2
            references   | promise: its-own                        | 2
            references   | ordered: [delete target]                | 0
            on-call      | promise: its-own                        | 2
            """)
    @Tag("exhaustive")
    void aRewrittenObjectGetsTheSameVerdict(String piece, String keys, int length) throws IOException {
        List<CoordinationClaim> claims = Claims.read(Files.readString(OBJECTS) + """
                claims:
                  built-in: { piece: %1$s, %2$s }
                  rewritten: { piece: my-%1$s, states: 8, %2$s }
                """.formatted(piece, keys));
        ClaimFinding builtIn = Claims.check(claims.getFirst());
        ClaimFinding rewritten = Claims.check(claims.getLast());

        assertThat(rewritten).isInstanceOf(DefinedFinding.class);
        assertThat(rewritten.isConclusive()).as(rewritten.notes().toString()).isTrue();
        assertThat(rewritten.needsCoordination()).as(rewritten.summary()).isEqualTo(builtIn.needsCoordination());
        assertThat(rewritten.witness()).hasSameSizeAs(builtIn.witness()).hasSize(length);
    }
}
