package io.github.skywalker.examples.saber.server;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The watches of a server at one moment. As in ZooKeeper, watches that report only changes of
 * children are left out.
 *
 * @param byPath the sessions that watch each path
 */
record WatchReport(Map<String, List<Long>> byPath) {

  /** Returns the sorted paths that each session watches. */
  SortedMap<Long, List<String>> bySession() {
    SortedMap<Long, List<String>> paths = new TreeMap<>();
    byPath.forEach((path, sessions) ->
        sessions.forEach(id -> paths.computeIfAbsent(id, first -> new ArrayList<>()).add(path)));
    paths.values().forEach(Collections::sort);
    return paths;
  }

  long sessions() {
    return byPath.values().stream().flatMap(List::stream).distinct().count();
  }

  long total() {
    return byPath.values().stream().mapToLong(List::size).sum();
  }
}
