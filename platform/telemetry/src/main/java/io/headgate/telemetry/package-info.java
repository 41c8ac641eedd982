/**
 * What operators see, written down once. A {@link io.headgate.telemetry.Relation} says what there is to see of one kind
 * of object: a name, and a {@link io.headgate.telemetry.StatusColumn} for each figure with its type, its unit and its
 * help. Text, JSON, metrics and the tables in docs/ are made of it. The module knows nothing of what the objects are:
 * the module that has the objects writes their relation.
 *
 * <p>{@link io.headgate.telemetry.EventLog} keeps what has happened lately, for people and programs to read. It is no
 * way by which parts of the program tell one another something: what has to be known in time has a listener.
 *
 * <h2>How to add a figure</h2>
 *
 * <ol>
 *   <li>Find the relation of its object, in the class whose name ends in {@code Row}.
 *   <li>Add a column there: its name in JSON, its help, and how an object gives it. Behind that say where it appears
 *       besides JSON: {@code shown} in the table of {@code headgate status}, {@code gauge} or {@code counter} in
 *       scrapes.
 *   <li>Run the test that writes the documents: {@code MetricsTest} with {@code -Dheadgate.rewrite=true}.
 * </ol>
 *
 * {@snippet lang=java :
 * static final Relation<Ship> RELATION = Relation.<Ship>of("ship")
 *         .labelled("ship", Ship::name)
 *         .with(
 *                 text("name", "The name of the ship.", Ship::name, shown("NAME")),
 *                 count("crew", "Sailors on board.", Ship::crew, gauge("ship_crew"), shown("CREW")));
 *
 * Map<String, Object> json = RELATION.json(ship);          // {"name": "Tug", "crew": 3}
 * scrape.add(RELATION, ships);                             // ship_crew{ship="Tug"} 3.0
 * TextTable.of(List.of(Cells.of(RELATION, json))).render() // Tug      3
 * }
 *
 * <h2>What must stay true</h2>
 *
 * <ul>
 *   <li>Programs read the names of columns and metrics. So a name is never used for something else, and a figure that
 *       is of no use keeps its column.
 *   <li>Labels are names from the configuration and words from a fixed list, never anything that a client sends.
 *   <li>A row is looked at when somebody asks, by any thread, so its getters read immutable objects or counters.
 * </ul>
 *
 * <h2>Why it is so</h2>
 *
 * <p>Rows are live objects, and a column is a function of them. A record for each kind of row, made for JSON, would
 * need a component, an argument and a column for each figure, and a scrape would make all of them for each of a hundred
 * thousand hosts.
 *
 * <p>People's tables are made of JSON, by {@link io.headgate.telemetry.RowCells}, and not of live rows: {@code headgate
 * status} asks a node that may be of another release. So what is computed for people alone is computed from cells.
 */
@NullMarked
package io.headgate.telemetry;

import org.jspecify.annotations.NullMarked;
