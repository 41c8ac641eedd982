package io.headgate.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class YamlTextEditorTest {
    private static String edited(String text) throws IOException {
        var editor = new YamlTextEditor(Path.of("node.yaml"), text);
        editor.set("store", "ca", "/new dir/ca.pem");
        editor.set("store", "key", "/k");
        return editor.toString();
    }

    @Test
    void aBlockKeepsItsCommentsIndentationAndLineEnds() throws IOException {
        assertThat(edited("# 🔑\r\nstore:\r\n    ca: old.pem # ours\r\n    cert: 'c.pem'\r\n"))
                .isEqualTo("# 🔑\r\nstore:\r\n    key: \"/k\"\r\n    ca: \"/new"
                        + " dir/ca.pem\" # ours\r\n    cert: 'c.pem'\r\n");
    }

    @Test
    void aFlowMappingStaysOne() throws IOException {
        assertThat(edited("store: { user: 🔑, ca: \"old.pem\" }\nadmin: { ca: old.pem }\n"))
                .isEqualTo("store: { key: \"/k\", user: 🔑, ca: \"/new dir/ca.pem\" }\nadmin: { ca: old.pem }\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"admin: { ca: &ca a.pem }\nstore: { ca: *ca }", "store:\n  ca: >-\n    a.pem\n", "store: 1"})
    void aFormThatCannotBeEditedIsRejected(String text) {
        assertThatThrownBy(() -> edited(text)).hasMessageContaining("node.yaml: cannot change store.ca");
    }
}
