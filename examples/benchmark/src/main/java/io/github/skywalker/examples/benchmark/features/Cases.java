package io.github.skywalker.examples.benchmark.features;

import static io.github.skywalker.examples.benchmark.features.Feature.BACKUP;
import static io.github.skywalker.examples.benchmark.features.Feature.COUNT;
import static io.github.skywalker.examples.benchmark.features.Feature.EVENT;
import static io.github.skywalker.examples.benchmark.features.Feature.GET;
import static io.github.skywalker.examples.benchmark.features.Feature.GET_PAGE;
import static io.github.skywalker.examples.benchmark.features.Feature.IMPORT;
import static io.github.skywalker.examples.benchmark.features.Feature.INDEX_GET;
import static io.github.skywalker.examples.benchmark.features.Feature.INDEX_PUT;
import static io.github.skywalker.examples.benchmark.features.Feature.LOCK;
import static io.github.skywalker.examples.benchmark.features.Feature.MAP_GET;
import static io.github.skywalker.examples.benchmark.features.Feature.MAP_PUT;
import static io.github.skywalker.examples.benchmark.features.Feature.MESSAGE;
import static io.github.skywalker.examples.benchmark.features.Feature.MIGRATION;
import static io.github.skywalker.examples.benchmark.features.Feature.PUT;
import static io.github.skywalker.examples.benchmark.features.Feature.PUT_PAGE;
import static io.github.skywalker.examples.benchmark.features.Feature.PUT_WITH_KEY;
import static io.github.skywalker.examples.benchmark.features.Feature.QUEUE;
import static io.github.skywalker.examples.benchmark.features.Feature.SPLIT;
import static io.github.skywalker.examples.benchmark.features.Feature.TIMER;

import java.util.ArrayList;
import java.util.List;

/**
 * The rows of the report. All combinations would take an hour. So each call has a basic case, with
 * small values, many rows and many calls in flight, and its other cases differ from that in one
 * way.
 */
final class Cases {
  private static final int SMALL = 100;
  private static final int LARGE = 500_000;

  /** Fits into a message, and into a value of the map. */
  private static final int LARGE_MESSAGE = 60_000;

  private static final int FEW_ROWS = Items.PAGE;
  private static final int MANY_ROWS = 100_000;
  private static final int LARGE_ROWS = 100;
  private static final int MANY_CALLS = 1_024;
  private static final int LARGE_CALLS = 8;

  /** A process may hold at most 1,000 locks. */
  private static final int MANY_LOCKS = 256;

  private static final List<Storage> STORES = List.of(Storage.MEMORY, Storage.ROCKSDB);

  private final List<Case> all = new ArrayList<>();

  private Cases() {}

  static List<Case> all() {
    Cases cases = new Cases();
    for (Feature feature :
        List.of(PUT, GET, PUT_PAGE, GET_PAGE, QUEUE, INDEX_PUT, INDEX_GET, TIMER, MESSAGE, EVENT)) {
      cases.addService(feature);
    }
    cases.addBasic(PUT_WITH_KEY, Via.GATEWAY, Storage.MEMORY);
    cases.addBasic(EVENT, Via.TOOL, Storage.MEMORY);
    List.of(LOCK, MAP_PUT, MAP_GET).forEach(cases::addCoordination);
    for (Feature feature : List.of(IMPORT, BACKUP, SPLIT)) {
      cases.addJob(feature, Via.NODE);
      cases.addJob(feature, Via.TOOL);
    }
    cases.addJob(COUNT, Via.TOOL);
    cases.addJob(MIGRATION, Via.NODE);
    return List.copyOf(cases.all);
  }

  private void addService(Feature feature) {
    for (Storage storage : STORES) {
      Case basic = addBasic(feature, Via.CLIENT, storage);
      all.add(new Case(feature, Via.CLIENT, storage, SMALL, MANY_ROWS, 1));
      if (!List.of(QUEUE, TIMER, MESSAGE, EVENT).contains(feature)) {
        all.add(new Case(feature, Via.CLIENT, storage, SMALL, FEW_ROWS, basic.inFlight()));
      }
      if (List.of(PUT, GET, MESSAGE, EVENT).contains(feature)) {
        int bytes = feature == MESSAGE ? LARGE_MESSAGE : LARGE;
        all.add(new Case(feature, Via.CLIENT, storage, bytes, LARGE_ROWS, LARGE_CALLS));
      }
    }
    for (Via via : List.of(Via.NODE, Via.GATEWAY, Via.STARTER)) {
      addBasic(feature, via, Storage.MEMORY);
      if (feature == PUT || feature == GET) {
        all.add(new Case(feature, via, Storage.MEMORY, SMALL, MANY_ROWS, 1));
        all.add(new Case(feature, via, Storage.MEMORY, LARGE, LARGE_ROWS, LARGE_CALLS));
      }
    }
  }

  private Case addBasic(Feature feature, Via via, Storage storage) {
    int inFlight = feature == PUT_PAGE || feature == GET_PAGE ? LARGE_CALLS : MANY_CALLS;
    all.add(new Case(feature, via, storage, SMALL, MANY_ROWS, inFlight));
    return all.getLast();
  }

  private void addCoordination(Feature feature) {
    int inFlight = feature == LOCK ? MANY_LOCKS : MANY_CALLS;
    for (Via via : List.of(Via.CLIENT, Via.NODE, Via.STARTER)) {
      all.add(new Case(feature, via, Storage.NONE, SMALL, 0, inFlight));
    }
    all.add(new Case(feature, Via.CLIENT, Storage.NONE, SMALL, 0, 1));
    if (feature != LOCK) {
      all.add(new Case(feature, Via.CLIENT, Storage.NONE, LARGE_MESSAGE, 0, LARGE_CALLS));
    }
  }

  private void addJob(Feature feature, Via via) {
    for (Storage storage : STORES) {
      all.add(new Case(feature, via, storage, SMALL, MANY_ROWS, 0));
      if (via == Via.NODE) {
        all.add(new Case(feature, via, storage, SMALL, FEW_ROWS, 0));
        all.add(new Case(feature, via, storage, LARGE, LARGE_ROWS, 0));
      }
    }
  }
}
