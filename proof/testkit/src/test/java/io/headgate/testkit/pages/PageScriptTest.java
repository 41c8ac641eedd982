package io.headgate.testkit.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.pages.PageScript.Command;
import io.headgate.testkit.pages.PageScript.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PageScriptTest {
    @Test
    void aPageIsReadIntoStepsInItsOrder() {
        PageScript page = PageScript.of("""
                # A page

                ```yaml front.yaml
                listeners: {}
                ```

                1. In a list:

                   <!-- try: start -->
                   ```console about
                   $ headgate run front.yaml \\
                       --site east
                   ready

                   $ headgate txn <<'END'
                   $ is no prompt here
                   END
                   done
                   ```

                <!-- try
                one
                two
                -->
                ```console
                three
                ```

                ```sh
                make
                make install
                ```

                ```yaml
                shown: only
                ```
                """);

        assertThat(page.problems()).isEmpty();
        assertThat(page.steps())
                .containsExactly(
                        new Step.Written(3, "front.yaml", "listeners: {}\n"),
                        new Step.Unseen(9, "start"),
                        new Step.Block(
                                10,
                                List.of(
                                        new Command(
                                                11,
                                                "headgate run front.yaml \\\n    --site east",
                                                List.of("ready", "")),
                                        new Command(
                                                15, "headgate txn <<'END'\n$ is no prompt here\nEND", List.of("done"))),
                                /* about= */ true),
                        new Step.Block(25, List.of(new Command(21, "one\ntwo", List.of("three"))), /* about= */ false),
                        new Step.Block(
                                29, List.of(new Command(30, "make\nmake install", List.of())), /* about= */ false));
    }

    @Test
    void whatNobodyCouldTypeIsToldWithItsLine() {
        PageScript page = PageScript.of("""
                ```
                headgate status
                ```

                ```text
                $ headgate status
                ```

                ```console
                up
                ```
                """);
        assertThat(page.problems())
                .satisfiesExactly(
                        nameless -> assertThat(nameless).startsWith("1: a block without a language"),
                        text -> assertThat(text).startsWith("5: commands in a block of text (expected: console)"),
                        output -> assertThat(output).startsWith("9: a block of console without a command"));
    }

    @Test
    void aSkipCommentLeavesOutOnlyTheBlockThatFollowsIt() {
        PageScript page = PageScript.of("""
                <!-- skip: needs root -->
                ```sh
                reboot
                ```

                ```sh
                make
                ```

                <!-- skip: stray -->
                Text.
                """);

        assertThat(page.steps())
                .containsExactly(new Step.Block(6, List.of(new Command(7, "make", List.of())), /* about= */ false));
        assertThat(page.problems()).containsExactly("10: <!-- skip --> is not followed by a block");
    }
}
