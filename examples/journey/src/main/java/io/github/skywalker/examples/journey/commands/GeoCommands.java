package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands that add and read single positions. A geospatial index is a sorted set. */
final class GeoCommands {
  /** The steps that a position counts for the limit of scripts. */
  static final int POSITION_STEPS = 16;

  private static final Set<String> ADD_OPTIONS = Set.of("nx", "xx", "ch");

  private GeoCommands() {}

  static void define(DataCommands table) {
    table.write("geoadd", -5, GeoCommands::add).format3();
    table.read("geodist", -4, GeoCommands::distance).format3();
    table
        .read(
            "geopos", -2, call -> describe(call, Replies::nilArray, point -> point.write(call.out)))
        .format3();
    table
        .read(
            "geohash",
            -2,
            call ->
                describe(
                    call, Replies::nil, point -> call.out.bulk(Bytes.of(GeoCell.geohash(point)))))
        .format3();
  }

  /** Executes the equivalent ZADD. */
  private static void add(Call call) {
    Set<String> options = new HashSet<>();
    int first = 2;
    while (first < call.size() && ADD_OPTIONS.contains(call.option(first))) {
      options.add(call.option(first++));
    }
    call.syntax(
        (call.size() - first) % 3 == 0 && !(options.contains("nx") && options.contains("xx")));
    List<byte[]> words = new ArrayList<>(call.from(0).subList(0, first));
    for (int i = first; i < call.size(); i += 3) {
      call.keys.countWork(POSITION_STEPS);
      words.add(
          Numbers.bytes(GeoCell.of(GeoPoint.parse(call, i), GeoCell.FINEST_LEVEL).firstScore()));
      words.add(call.words[i + 2]);
    }
    CommandSpec zadd = requireNonNull(DataCommands.find(Bytes.of("zadd")));
    zadd.run(new Call(call.runner, zadd, words.toArray(byte[][]::new), call.out, call.isInScript));
  }

  private static void distance(Call call) {
    call.syntax(call.size() <= 5);
    double unit = call.size() == 5 ? GeoPoint.unit(call, 4) : 1;
    MemberTable set = SortedSetCommands.sortedSet(call);
    GeoPoint from = position(call, set, call.words[2]);
    GeoPoint to = position(call, set, call.words[3]);
    if (from == null || to == null) {
      call.out.nil();
    } else {
      GeoPoint.writeDistance(call.out, from.metersTo(to) / unit);
    }
  }

  private static void describe(
      Call call, Consumer<Replies> ifMissing, Consumer<GeoPoint> ifPresent) {
    MemberTable set = SortedSetCommands.sortedSet(call);
    call.out.arrayOf(call.size() - 2L);
    for (byte[] member : call.from(2)) {
      GeoPoint point = position(call, set, member);
      if (point == null) {
        call.out.checkLimit(0);
        ifMissing.accept(call.out);
      } else {
        ifPresent.accept(point);
      }
    }
  }

  static @Nullable GeoPoint position(Call call, MemberTable set, byte[] member) {
    call.keys.countWork(POSITION_STEPS);
    Item item = set.find(member);
    return item == null ? null : GeoPoint.ofScore(item.score());
  }
}
