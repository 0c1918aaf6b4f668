package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The commands for unions, intersections and differences of sorted sets. An object holds the
 * arguments of one call.
 */
final class SortedSetAlgebra {

  private enum Operator {
    UNION,
    INTER,
    DIFF
  }

  private final Call call;
  private final Operands sources;
  private final double[] weights;
  private final int firstOption;
  private String aggregate = "sum";
  private boolean withScores;

  private SortedSetAlgebra(Call call) {
    this.call = call;
    int index = call.command.isReadOnly() ? 1 : 2;
    long count = call.integer(index);
    call.require(
        count >= 1, "ERR at least 1 input key is needed for '" + call.command.name() + "' command");
    call.syntax(count < call.size() - index);
    firstOption = index + 1 + (int) count;
    sources = new Operands(call, call.from(index + 1).subList(0, (int) count), true);
    weights = new double[(int) count];
    Arrays.fill(weights, 1);
  }

  static void define(DataCommands table) {
    for (Operator operator : Operator.values()) {
      String name = "z" + operator.name().toLowerCase(Locale.ROOT);
      Consumer<Call> code = call -> new SortedSetAlgebra(call).run(operator);
      table.read(name, -3, code).noKeys().countedKeys(1);
      table.write(name + "store", -4, code).countedKeys(2).readsFrom(1);
    }
    table
        .read("zintercard", -3, call -> new SortedSetAlgebra(call).count())
        .noKeys()
        .countedKeys(1);
  }

  private void count() {
    call.out.integer(sources.countCommon(SetCommands.limit(call, firstOption)));
  }

  private void run(Operator operator) {
    parseOptions(operator != Operator.DIFF);
    if (operator != Operator.DIFF) {
      // Redis adds the scores in this order, which decides the rounding.
      sources.sortBySize();
    }
    MemberTable result = call.keys.newTable(ValueType.ZSET);
    switch (operator) {
      case UNION -> unite(result);
      case INTER -> sources.intersect(item -> add(result, item.name(), commonScore(item.name())));
      case DIFF -> sources.subtract(item -> add(result, item.name(), score(0, item)));
    }
    List<Item> members = Members.all(call, result);
    if (call.command.isReadOnly()) {
      Members.write(call.out, members, ValueType.ZSET, withScores);
      return;
    }
    // Redis stores -0 as 0.
    int zerosEnd = result.countScores(score -> score <= 0);
    for (Item item : members.subList(result.countScores(score -> score < 0), zerosEnd)) {
      if (Double.compare(item.score(), 0) != 0) {
        result.score(item.name(), 0);
      }
    }
    call.store(EventClass.ZSET, call.command.name(), call.key(), result);
    call.out.integer(result.size());
  }

  private static boolean add(MemberTable result, byte[] name, double score) {
    result.score(name, score);
    return true;
  }

  /** Returns the weighted score in a source. A member of a plain set has the score 1. */
  private double score(int source, Item item) {
    return weights[source] * (item.valueLength() == 0 ? 1 : item.score());
  }

  private void parseOptions(boolean combinesScores) {
    for (int i = firstOption; i < call.size(); i++) {
      if (combinesScores && call.has(i, "weights", weights.length)) {
        for (int source = 0; source < weights.length; source++) {
          weights[source] = Numbers.decimal(call.words[++i], "ERR weight value is not a float");
        }

      } else if (combinesScores && call.has(i, "aggregate", 1)) {
        aggregate = call.option(++i);
        call.syntax(Set.of("sum", "min", "max").contains(aggregate));
      } else {
        call.syntax(call.command.isReadOnly() && call.has(i, "withscores"));
        withScores = true;
      }
    }
  }

  private void unite(MemberTable result) {
    sources.checkSize(sources.order());
    for (int source : sources.order()) {
      for (Item item : Members.all(call, sources.table(source))) {
        byte[] name = item.name();
        Item old = result.find(name);
        double score = orZero(score(source, item));
        call.keys.limits().requireRoom(result);
        result.score(name, old == null ? score : combine(old.score(), score));
      }
    }
  }

  private double commonScore(byte[] name) {
    int[] order = sources.order();
    double score = 0;
    for (int i = 0; i < order.length; i++) {
      double next = score(order[i], requireNonNull(sources.table(order[i]).find(name)));
      score = i == 0 ? orZero(next) : combine(score, next);
    }
    call.keys.countWork(order.length);
    return score;
  }

  private double combine(double score, double next) {
    return switch (aggregate) {
      case "min" -> next < score ? next : score;
      case "max" -> next > score ? next : score;
      default -> orZero(score + next);
    };
  }

  private static double orZero(double score) {
    return Double.isNaN(score) ? 0 : score;
  }
}
