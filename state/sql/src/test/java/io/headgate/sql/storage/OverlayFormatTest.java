package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.RowMoves;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.store.Bytes;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Samples of the values that format 3 adds. Stores and backups contain them, so they must never change. */
class OverlayFormatTest {
    private static final Overlay OVERLAY = new Overlay(
            new StorageId(/* isIndex= */ true, 7),
            new StorageId(/* isIndex= */ true, 1 << 27),
            List.of(new Overlay.Commands(4, 5), new Overlay.Commands(9, 300)));

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @Test
    void mergeJobHasItsOverlayAndItsProgress() {
        Bytes sample = bytes("04 01 00000007 08000000 02 04 05 09 ac02 6b6579");
        var job = new SchemaJob.Merge(OVERLAY, Bytes.of("key"));

        assertThat(job.encode()).isEqualTo(sample);
        assertThat(SchemaJob.decode(sample)).isEqualTo(job);
    }

    @Test
    void overlayValueHasVersionsOfWhichTheUndoneOnesAreHidden() {
        Bytes sample = bytes("0000012c 02 61  00000006 00  00000004 02 62  00000003 01");
        var deletion = new Overlay.Version(6, null);
        var empty = new Overlay.Version(3, Bytes.EMPTY);

        assertThat(Overlay.encodeVersions(List.of(
                        new Overlay.Version(300, Bytes.of("a")),
                        deletion,
                        new Overlay.Version(4, Bytes.of("b")),
                        empty)))
                .isEqualTo(sample);
        assertThat(OVERLAY.versions(sample)).containsExactly(deletion, empty);
        assertThat(OVERLAY.visible(sample, 6)).isEqualTo(empty);
        assertThat(OVERLAY.visible(sample, 3)).isNull();
    }

    @Test
    void movedRowsArePairsOfKeys() {
        Bytes sample = bytes("01 61 02 6263  01 74 00");
        List<RowMoves.Move> moves = List.of(
                new RowMoves.Move(Bytes.of("a"), Bytes.of("bc")), new RowMoves.Move(Bytes.of("t"), Bytes.EMPTY));

        assertThat(RowMoves.encode(moves)).isEqualTo(sample);
        assertThat(RowMoves.decode(sample)).isEqualTo(moves);
    }
}
