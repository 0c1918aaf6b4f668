package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Booleans;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ScoreOrder;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.Views;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that find the positions in an area. An object holds the options of one call. */
final class GeoSearch {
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

  /**
   * Returns a view of the members in the area. The number of a match has the count of the earlier
   * matches, which orders equal distances, and then the rank of the member.
   */
  private List<Item> search(GeoPoint from, GeoArea within) {
    ScoreOrder matches = call.keys.newOrder((number, length) -> Bytes.EMPTY);
    long wanted = takesAny ? limit : Long.MAX_VALUE;
    long count = 0;
    long visited = 0;
    for (GeoCell cell : within.cells(from)) {
      double first = (double) cell.firstScore();
      double end = first + cell.scores();
      int rank = set.countScores(score -> score < first);
      int endRank = set.countScores(score -> score < end);
      call.keys.countWork(GeoCommands.POSITION_STEPS);
      if (!takesAny) {
        checkSize(visited + endRank - rank);
      }
      for (; rank < endRank && count < wanted; rank++) {
        checkSize(++visited);
        call.keys.countWork(GeoCommands.POSITION_STEPS);
        GeoPoint point = GeoPoint.ofScore(set.at(rank).score());
        if (within.contains(from, point)) {
          matches.add(
              direction == 0 ? 0 : direction * from.metersTo(point),
              Bytes.EMPTY,
              (count++ << 32) | rank);
        }
      }
    }
    int size = (int) Math.min(count, limit);
    call.keys.countWork(Members.bytesOf(set, size) / Keyspace.BYTES_PER_STEP);
    return Views.of(size, index -> set.at((int) matches.numberAt(index)));
  }

  private void checkSize(long members) {
    call.keys.limits().checkProcessed(set.bytes() / set.size() * members);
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
