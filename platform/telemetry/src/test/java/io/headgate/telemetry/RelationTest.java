package io.headgate.telemetry;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.bytes;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.decimal;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.millis;
import static io.headgate.telemetry.StatusColumn.number;
import static io.headgate.telemetry.StatusColumn.optionalCount;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.part;
import static io.headgate.telemetry.StatusColumn.rows;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;
import static io.headgate.telemetry.StatusColumn.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests a relation over an object type defined for the test, so that nothing depends on what a node exposes. */
final class RelationTest {
    private record Ship(String name, String kind, long crew, List<Hold> holds) {}

    private record Hold(String ship, String number, long bytes) {}

    private static final RowFilter SAIL = RowFilter.where("kind", "sail");

    private static final Relation<Hold> HOLDS = Relation.<Hold>of("hold")
            .labelled("ship", Hold::ship)
            .labelled("hold", Hold::number)
            .with(
                    words("SHIP", hold -> hold.parent().text("name")),
                    text("number", "Counted from the bow.", Hold::number, shown("HOLD")),
                    bytes("cargo", "What is in it.", Hold::bytes, gauge("ship_hold_bytes"), shown("CARGO")));

    private static final Relation<Ship> SHIPS = Relation.<Ship>of("ship")
            .labelled("ship", Ship::name)
            .with(
                    text("name", "Its name.", Ship::name, shown("NAME")),
                    text("kind", "sail or steam.", Ship::kind, shown("KIND")),
                    rows("holds", "Where cargo goes.", HOLDS, Ship::holds));

    private static final Ship CUTTER =
            new Ship("Cutter", "sail", 9, List.of(new Hold("Cutter", "1", 4096), new Hold("Cutter", "2", 0)));
    private static final Ship TUG = new Ship("Tug", "steam", 3, List.of());

    @Test
    void aSmallDecimalIsNotRoundedToZero() {
        var rates = SHIPS.with(decimal("rate", "Voyages.", ship -> ship.crew < 5 ? 1 / 60.0 : 12.34, shown("RATE")));

        assertThat(table(rates)).isEqualTo("""
                NAME    KIND     RATE
                Cutter  sail     12.3
                Tug     steam  0.0167
                """);
    }

    @Test
    void aNewFigureIsOneColumnAndAppearsInTextJsonMetricsAndDocuments() {
        Relation<Ship> more = SHIPS.with(count("crew", "Who sails it.", Ship::crew, gauge("ship_crew"), shown("CREW")));

        assertThat(table(SHIPS)).isEqualTo("""
                NAME    KIND
                Cutter  sail
                Tug     steam
                """);
        assertThat(table(more)).isEqualTo("""
                NAME    KIND   CREW
                Cutter  sail      9
                Tug     steam     3
                """);
        assertThat(SHIPS.json(TUG)).doesNotContainKey("crew");
        assertThat(more.json(TUG)).isEqualTo(Map.of("name", "Tug", "kind", "steam", "holds", List.of(), "crew", 3L));
        assertThat(scrape(more)).isEqualTo("""
                # HELP ship_crew Who sails it.
                # TYPE ship_crew gauge
                ship_crew{ship="Cutter"} 9.0
                ship_crew{ship="Tug"} 3.0
                """ + scrape(SHIPS));
        assertThat(document(more)).isEqualTo(document(SHIPS) + "| `ship_crew` | gauge | `ship` | Who sails it. |\n");
    }

    @Test
    void rowsInsideARowHaveTheirOwnTableAndMetrics() {
        List<RowCells> holds = RowCells.of(SHIPS, SHIPS.json(CUTTER)).rows("holds");
        assertThat(TextTable.of(holds).render()).isEqualTo("""
                SHIP    HOLD  CARGO KiB
                Cutter  1             4
                Cutter  2             0
                """);
        assertThat(scrape(SHIPS)).isEqualTo("""
                # HELP ship_hold_bytes What is in it.
                # TYPE ship_hold_bytes gauge
                ship_hold_bytes{hold="1",ship="Cutter"} 4096.0
                ship_hold_bytes{hold="2",ship="Cutter"} 0.0
                """);
    }

    @Test
    void whatOnlySomeRowsHaveIsShownForThemOnly() {
        Relation<Ship> ships = SHIPS.with(count(
                "masts",
                "Masts.",
                _ -> 2,
                gauge("ship_masts").of(SAIL),
                shown("MASTS").of(SAIL)));
        List<RowCells> rows = cells(ships);
        assertThat(TextTable.of(rows, SAIL).render()).isEqualTo("""
                NAME    KIND  MASTS
                Cutter  sail      2
                """);
        assertThat(TextTable.of(rows, RowFilter.where("kind", "steam")).render())
                .isEqualTo("""
                NAME  KIND
                Tug   steam
                """);
        assertThat(scrape(ships)).contains("ship_masts{ship=\"Cutter\"} 2.0\n").doesNotContain("Tug");
    }

    @Test
    void eachTypeOfColumnHasItsFormEverywhere() {
        Relation<Ship> ships = Relation.<Ship>of("ship")
                .with(
                        flag("sails", "1 or 0.", ship -> ship.kind.equals("sail"), gauge("sails"), shown("SAILS")),
                        millis("turnMillis", "To turn.", _ -> 1500, gauge("turn_seconds"), shown("TURN")),
                        time("built", "When.", _ -> Instant.ofEpochSecond(7), gauge("built_seconds"), shown("BUILT")),
                        counts(
                                "stops",
                                "By port.",
                                _ -> ports(2, 0),
                                counter("stops_total").by("port"),
                                shown("STOPS")),
                        optionalText(
                                "flag", "Null: none.", _ -> null, shown("FLAG").ifEmpty("none")),
                        optionalCount("guns", "Null: nobody knows.", _ -> null, gauge("guns"), shown("GUNS")),
                        items("mates", "Names.", String.class, _ -> List.of("Ann", "Bo"), shown("MATES")),
                        count("secret", "Not for all.", _ -> 1, notInJson()),
                        number("TWICE", ship -> 2 * ship.total("stops")),
                        part("none", "Null.", HOLDS, _ -> null));

        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("sails", true);
        json.put("turnMillis", 1500.0);
        json.put("built", Instant.ofEpochSecond(7));
        json.put("stops", ports(2, 0));
        json.put("flag", null);
        json.put("guns", null);
        json.put("mates", List.of("Ann", "Bo"));
        json.put("none", null);
        assertThat(ships.json(CUTTER)).isEqualTo(json);
        assertThat(List.copyOf(ships.json(CUTTER).keySet())).isEqualTo(List.copyOf(json.keySet()));
        // As a reader of JSON has it.
        json.put("built", "1970-01-01T00:00:07Z");
        assertThat(TextTable.of(List.of(RowCells.of(ships, json))).render()).isEqualTo("""
                SAILS  TURN ms  BUILT                 STOPS   FLAG  GUNS  MATES   TWICE
                yes     1500.0  1970-01-01T00:00:07Z  Oslo 2  none     -  Ann Bo      4
                """);
        assertThat(scrape(ships).lines().filter(line -> !line.startsWith("#")))
                .containsExactly(
                        "sails 1.0",
                        "sails 0.0",
                        "turn_seconds 1.5",
                        "turn_seconds 1.5",
                        "built_seconds 7.0",
                        "built_seconds 7.0",
                        "stops_total{port=\"Oslo\"} 2.0",
                        "stops_total{port=\"Rome\"} 0.0",
                        "stops_total{port=\"Oslo\"} 2.0",
                        "stops_total{port=\"Rome\"} 0.0");
    }

    @Test
    void aMistakeInARelationIsFoundWhenItIsMade() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SHIPS.with(text("name", "Again.", Ship::name)))
                .withMessage("ship has name twice");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SHIPS.with(
                        count("crew", "Crew.", Ship::crew, gauge("ship_people")),
                        count("guests", "Guests.", Ship::crew, gauge("ship_people"))))
                .withMessageContaining("ship_people");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SHIPS.with(count("stops", "Stops.", Ship::crew, counter("ship_stops"))))
                .withMessage("ship_stops (expected: _total at the end of a counter)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SHIPS.with(
                        count("crew", "Crew.", Ship::crew, gauge("ship_crew").by("rank"))))
                .withMessage("ship_crew: 0 values in crew (expected: one for each of [rank])");
    }

    @Test
    void cellsOfAnotherTypeOrNameAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RowCells.of(SHIPS, Map.of("name", 7L)).text("name"))
                .withMessage("ship.name: 7 (expected: a string)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RowCells.of(SHIPS, Map.of()).text("nmae"))
                .withMessage("ship has no column nmae (expected: one of [name, kind, holds])");
    }

    private static Map<String, Long> ports(long oslo, long rome) {
        Map<String, Long> ports = new LinkedHashMap<>();
        ports.put("Oslo", oslo);
        ports.put("Rome", rome);
        return ports;
    }

    private static List<RowCells> cells(Relation<Ship> ships) {
        return List.of(RowCells.of(ships, ships.json(CUTTER)), RowCells.of(ships, ships.json(TUG)));
    }

    private static String table(Relation<Ship> ships) {
        return TextTable.of(cells(ships)).render();
    }

    private static String document(Relation<Ship> ships) {
        return ships.metrics().stream().map(MetricDescriptor::documentRow).collect(Collectors.joining());
    }

    private static String scrape(Relation<Ship> ships) {
        var out = new ByteArrayOutputStream();
        var scrape = new ScrapeWriter(ScrapeWriter.Format.PROMETHEUS, out);
        scrape.add(ships, List.of(CUTTER, TUG));
        scrape.end();
        return out.toString(StandardCharsets.UTF_8);
    }
}
