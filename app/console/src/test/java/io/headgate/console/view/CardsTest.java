package io.headgate.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.console.data.StatusLevel;
import org.junit.jupiter.api.Test;

class CardsTest {
    @Test
    void onlyAFigureThatNeedsAttentionIsHighlighted() {
        Cards cards = Cards.figures()
                .add("Errors", Cell.of("9%"), StatusLevel.BAD)
                .add("Nodes", Cell.of("3 of 3"), StatusLevel.GOOD);

        assertThat(cards.html()).contains("<div class=\"bad\"><dt>Errors", "<div><dt>Nodes");
    }
}
