package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Booleans;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The commands that find the positions in an area. An object holds the options of one call. */
final class GeoSearch {
  /**
   * A member in the area.
   *
   * @param distance negated if the farthest come first; 0 if the order does not depend on it
   * @param number the count of the earlier matches, which orders equal distances
   */
  private record Match(double distance, int number, int rank) {
    /** The memory of a match in the queue and in the sort. */
    static final int BYTES = 48;

    static final Comparator<Match> ORDER =
        Comparator.comparingDouble(Match::distance).thenComparingInt(Match::number);
  }

  private final Call call;
  private final MemberTable set;
  private final boolean isRadiusCommand;

  /** The member at the center; null if the command has coordinates. */
  private byte @Nullable [] member;

  private @Nullable GeoPoint center;
  private @Nullable GeoArea area;
  private byte @Nullable [] target;
  private boolean storesDistances;
  private boolean withDistance;
  private boolean withHash;
  private boolean withPosition;
  private boolean takesAny;

  /** 1 for the nearest first, -1 for the farthest first, 0 for the order of the search. */
  private int direction;

  private long limit = Long.MAX_VALUE;

  private GeoSearch(Call call, int sourceIndex) {
    this.call = call;
    this.set = call.keys.table(call.words[sourceIndex], ValueType.ZSET);
    this.isRadiusCommand = call.command.name().startsWith("georadius");
    this.target = sourceIndex == 2 ? call.key() : null;
  }

  static void define(DataCommands table) {
    table.read("geosearch", -7, call -> new GeoSearch(call, 1).run(2)).format3();
    table
        .write("geosearchstore", -8, call -> new GeoSearch(call, 2).run(3))
        .keysAt(1, 2, 1)
        .readsFrom(1)
        .format3();
    table.read("georadius_ro", -6, GeoSearch::aroundPoint).format3();
    table
        .write("georadius", -6, GeoSearch::aroundPoint)
        .moreKeys(words -> targetOf(words, 6))
        .readsFirst()
        .format3();
    table.read("georadiusbymember_ro", -5, GeoSearch::aroundMember).format3();
    table
        .write("georadiusbymember", -5, GeoSearch::aroundMember)
        .moreKeys(words -> targetOf(words, 5))
        .readsFirst()
        .format3();
  }

  private static List<byte[]> targetOf(byte[][] words, int firstOption) {
    List<byte[]> target = List.of();
    for (int i = firstOption; i + 1 < words.length; i++) {
      if (Call.is(words[i], "store") || Call.is(words[i], "storedist")) {
        target = List.of(words[++i]);
      }
    }
    return target;
  }

  private static void aroundPoint(Call call) {
    GeoSearch search = new GeoSearch(call, 1);
    search.center = GeoPoint.parse(call, 2);
    search.area = GeoArea.circle(call, 4);
    search.run(6);
  }

  private static void aroundMember(Call call) {
    GeoSearch search = new GeoSearch(call, 1);
    search.centerOn(call.words[2]);
    search.area = search.set.size() == 0 ? null : GeoArea.circle(call, 3);
    search.run(5);
  }

  private void centerOn(byte[] name) {
    member = name;
    center = GeoCommands.position(call, set, name);
    call.require(center != null || set.size() == 0, "ERR could not decode requested zset member");
  }

  private void run(int firstOption) {
    for (int i = firstOption; i < call.size(); i++) {
      i += parseOption(i);
    }
    checkOptions();
    List<Item> found =
        set.size() == 0 ? List.of() : search(requireNonNull(center), requireNonNull(area));
    if (target == null) {
      call.out.arrayOf(found.size());
      found.forEach(this::write);
    } else {
      store(target, found);
    }
  }

  /** Parses an option, and returns the number of its arguments. */
  private int parseOption(int i) {
    switch (call.option(i)) {
      case "withdist" -> withDistance = true;
      case "withhash" -> withHash = true;
      case "withcoord" -> withPosition = true;
      case "any" -> takesAny = true;
      case "asc" -> direction = 1;
      case "desc" -> direction = -1;
      case "count" -> {
        call.syntax(i + 1 < call.size());
        limit = Math.min(call.integer(i + 1), Integer.MAX_VALUE);
        call.require(limit > 0, "ERR COUNT must be > 0");
        return 1;
      }
      default -> {
        return isRadiusCommand ? parseTarget(i) : parseSearchOption(i);
      }
    }
    return 0;
  }

  private int parseTarget(int i) {
    call.syntax(!call.command.isReadOnly() && i + 1 < call.size());
    storesDistances = call.either(i, "storedist", "store");
    target = call.words[i + 1];
    return 1;
  }

  private int parseSearchOption(int i) {
    if (call.has(i, "frommember", 1) && (center == null || member != null)) {
      centerOn(call.words[i + 1]);
      return 1;
    } else if (call.has(i, "fromlonlat", 2) && member == null) {
      center = GeoPoint.parse(call, i + 1);
      return 2;
    } else if (call.has(i, "byradius", 2) && (area == null || area.isCircle())) {
      area = GeoArea.circle(call, i + 1);
      return 2;
    } else if (call.has(i, "bybox", 3) && (area == null || !area.isCircle())) {
      area = GeoArea.box(call, i + 1);
      return 3;
    }
    call.syntax(target != null && call.has(i, "storedist"));
    storesDistances = true;
    return 0;
  }

  private void checkOptions() {
    call.require(
        target == null || details() == 0,
        (isRadiusCommand ? "ERR STORE option in GEORADIUS" : "ERR GEOSEARCHSTORE")
            + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
    call.require(
        center != null || member != null,
        "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " + call.shown(0));
    call.require(
        isRadiusCommand || area != null,
        "ERR exactly one of BYRADIUS and BYBOX can be specified for " + call.shown(0));
    call.require(
        !takesAny || limit != Long.MAX_VALUE, "ERR the ANY argument requires COUNT argument");
    if (direction == 0 && limit != Long.MAX_VALUE && !takesAny) {
      direction = 1;
    }
  }

  private int details() {
    return Booleans.countTrue(withDistance, withHash, withPosition);
  }

  /** Returns a view of the members in the area. */
  private List<Item> search(GeoPoint from, GeoArea within) {
    Queue<Match> best = new PriorityQueue<>(Match.ORDER.reversed());
    long wanted = takesAny ? limit : Long.MAX_VALUE;
    int count = 0;
    long visited = 0;
    for (GeoCell cell : within.cells(from)) {
      double first = (double) cell.firstScore();
      double end = first + cell.scores();
      int rank = set.countScores(score -> score < first);
      int endRank = set.countScores(score -> score < end);
      call.keys.countWork(GeoCommands.POSITION_STEPS);
      if (!takesAny) {
        checkVisited(visited + endRank - rank);
      }
      for (; rank < endRank && count < wanted; rank++) {
        checkVisited(++visited);
        call.keys.countWork(GeoCommands.POSITION_STEPS);
        GeoPoint point = GeoPoint.ofScore(set.at(rank).score());
        if (within.contains(from, point)) {
          keep(
              best,
              new Match(direction == 0 ? 0 : direction * from.metersTo(point), count++, rank));
        }
      }
    }
    long bytes = Members.bytesOf(set, best.size());
    call.keys.limits().checkProcessed(bytes);
    call.keys.countWork(bytes / Keyspace.BYTES_PER_STEP);
    // A stored result needs no order, and is built fastest in the order of the source.
    Comparator<Match> order = target == null ? Match.ORDER : Comparator.comparingInt(Match::rank);
    return Members.at(set, best.stream().sorted(order).mapToInt(Match::rank).toArray());
  }

  /** Adds a match to the best ones, and drops the worst one if they exceed COUNT. */
  private void keep(Queue<Match> best, Match match) {
    if (best.size() < limit) {
      DataLimits.checkCount(
          best.size() + 1L, DataLimits.COLLECTED_ELEMENTS, "matches; use COUNT or a smaller area");
      call.keys.workspace().use((long) Match.BYTES * best.size());
      best.add(match);
    } else if (Match.ORDER.compare(match, best.element()) < 0) {
      best.remove();
      best.add(match);
    }
  }

  private static void checkVisited(long members) {
    DataLimits.checkCount(
        members,
        DataLimits.SCANNED_ELEMENTS,
        "positions in and around the area; use a smaller area, or COUNT with ANY");
  }

  private double distance(Item item) {
    return requireNonNull(center).metersTo(GeoPoint.ofScore(item.score()))
        / requireNonNull(area).unit();
  }

  private void write(Item item) {
    if (details() > 0) {
      call.out.arrayOf(1L + details());
    }
    call.out.bulk(item.name());
    if (withDistance) {
      GeoPoint.writeDistance(call.out, distance(item));
    }
    if (withHash) {
      call.out.integer((long) item.score());
    }
    if (withPosition) {
      GeoPoint.ofScore(item.score()).write(call.out);
    }
  }

  private void store(byte[] key, List<Item> found) {
    MemberTable result = call.keys.newTable(ValueType.ZSET);
    found.forEach(
        item -> result.score(item.name(), storesDistances ? distance(item) : item.score()));
    call.store(EventClass.ZSET, isRadiusCommand ? "georadiusstore" : "geosearchstore", key, result);
    call.out.integer(result.size());
  }
}
