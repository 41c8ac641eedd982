package io.headgate.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PageTemplateTest {
    private final PageTemplate template = PageTemplate.load("sample.html");

    @Test
    void valuesAreNeitherMarkupNorTemplateCode() {
        String escaped = "&quot;&gt;&lt;b&gt;&amp;amp;{{isShown}}é";

        assertThat(template.render(Map.of("text", "\"><b>&amp;{{isShown}}é", "isShown", true)))
                .isEqualTo("<p title=\"" + escaped + "\">" + escaped + "</p>\n");
    }

    @Test
    void missingNamesAndTemplatesAreErrors() {
        assertThatThrownBy(() -> template.render(Map.of("isShown", true))).hasMessageContaining("text");
        assertThatThrownBy(() -> template.render(Map.of("text", "a"))).hasMessageContaining("isShown");
        assertThatThrownBy(() -> PageTemplate.load("missing.html")).hasMessageContaining("/templates/missing.html");
    }
}
