/**
 * Status output, metrics and events, each value defined once. A {@code Relation} describes what operators can see of
 * one kind of object: a name, and a {@code StatusColumn} for each value, with its type, unit and help text. Text
 * tables, JSON, Prometheus metrics and the tables in docs/ are derived from it. This module does not know the objects:
 * the module that owns them defines their relation.
 *
 * <p>{@code EventLog} keeps recent events for operators and programs to read. It is not a message bus: a component that
 * must react to something in time gets a listener.
 *
 * <h2>Adding a metric or status field</h2>
 *
 * <ol>
 *   <li>Find the object's relation, in the class whose name ends in {@code Row}.
 *   <li>Add a column with its JSON name, its help text and the function that reads it. Then list its outputs besides
 *       JSON: {@code shown} for the table of {@code headgate status}, {@code gauge} or {@code counter} for metrics.
 *   <li>Regenerate the documents: run {@code MetricsTest} with {@code -Dheadgate.rewrite=true}.
 * </ol>
 *
 * {@snippet lang=java :
 * static final Relation<Ship> RELATION = Relation.<Ship>of("ship")
 *         .labelled("ship", Ship::name)
 *         .with(
 *                 text("name", "The name of the ship.", Ship::name, shown("NAME")),
 *                 count("crew", "Sailors on board.", Ship::crew, gauge("ship_crew"), shown("CREW")));
 *
 * Map<String, Object> json = RELATION.json(ship);              // {"name": "Tug", "crew": 3}
 * scrape.add(RELATION, ships);                                 // ship_crew{ship="Tug"} 3.0
 * TextTable.of(List.of(RowCells.of(RELATION, json))).render(); // Tug      3
 * }
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>Programs depend on the names of columns and metrics. A name is never reused for something else, and an obsolete
 *       value keeps its column.
 *   <li>Label values come from the configuration or from a fixed list, never from a client.
 *   <li>Any thread may read a row at any time, so its getters read only immutable objects or counters.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Rows are live objects, and a column is a function of them.</b> A record for each kind of row would need a
 *       component, an argument and a column for each value, and a scrape would allocate one for each of a hundred
 *       thousand hosts.
 *   <li><b>Text tables are built from JSON</b>, through {@code RowCells}, and not from live rows, because
 *       {@code headgate status} may query a node of another release. Values that appear only in text are therefore
 *       computed from cells.
 * </ul>
 */
@NullMarked
package io.headgate.telemetry;

import org.jspecify.annotations.NullMarked;
