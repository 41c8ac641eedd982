package io.headgate.console.data;

import java.util.List;

/** A value that is read from all nodes. Each page that uses one names the nodes that it lacks. */
public interface FleetData {
    List<MissingNode> missingNodes();
}
