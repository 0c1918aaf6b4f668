package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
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

  private record Source(MemberTable table, double weight) {

    /** Returns the weighted score. A member of a plain set has the score 1. */
    double score(Item item) {
      return weight * (table.type() == ValueType.SET ? 1 : item.score());
    }
  }

  private final Call call;
  private final List<Source> sources = new ArrayList<>();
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
    for (byte[] key : call.from(index + 1).subList(0, (int) count)) {
      ValueType type = call.keys.type(key) == ValueType.SET ? ValueType.SET : ValueType.ZSET;
      sources.add(new Source(call.keys.table(key, type), 1));
    }
  }

  static void define(DataCommands table) {
    for (Operator operator : Operator.values()) {
      String name = "z" + operator.name().toLowerCase(Locale.ROOT);
      Consumer<Call> code = call -> new SortedSetAlgebra(call).run(operator);
      table.read(name, -3, code).noKeys().countedKeys(1);
      table.write(name + "store", -4, code).countedKeys(2);
    }
    table
        .read("zintercard", -3, call -> new SortedSetAlgebra(call).count())
        .noKeys()
        .countedKeys(1);
  }

  private List<MemberTable> tables() {
    return sources.stream().map(Source::table).toList();
  }

  private void count() {
    call.out.integer(
        Math.min(SetCommands.limit(call, firstOption), SetCommands.common(call, tables()).size()));
  }

  private void run(Operator operator) {
    parseOptions(operator != Operator.DIFF);
    if (operator != Operator.DIFF) {
      // Redis adds the scores in this order, which decides the rounding.
      sources.sort(Comparator.comparingInt(source -> source.table().size()));
    }
    MemberTable result = new MemberTable(ValueType.ZSET);
    switch (operator) {
      case UNION -> unite(result);
      case INTER -> intersect(result);
      case DIFF ->
          SetCommands.difference(call, tables())
              .forEach(item -> result.score(item.name(), sources.get(0).score(item)));
    }
    if (call.command.isReadOnly()) {
      Members.write(call.out, Members.all(call, result), ValueType.ZSET, withScores);
    } else {
      // Redis stores -0 as 0.
      Members.all(call, result).stream()
          .filter(item -> item.score() == 0)
          .forEach(item -> result.score(item.name(), 0));
      call.keys.update(call.key(), result);
      call.out.integer(result.size());
    }
  }

  private void parseOptions(boolean combinesScores) {
    for (int i = firstOption; i < call.size(); i++) {
      if (combinesScores && call.has(i, "weights", sources.size())) {
        for (int source = 0; source < sources.size(); source++) {
          double weight = Numbers.decimal(call.words[++i], "ERR weight value is not a float");
          sources.set(source, new Source(sources.get(source).table(), weight));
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
    for (Source source : sources) {
      for (Item item : Members.all(call, source.table())) {
        Item old = result.find(item.name());
        double score = orZero(source.score(item));
        result.requireRoom();
        result.score(item.name(), old == null ? score : combine(old.score(), score));
      }
    }
  }

  private void intersect(MemberTable result) {
    for (Item item : SetCommands.common(call, tables())) {
      double score = 0;
      for (int i = 0; i < sources.size(); i++) {
        Source source = sources.get(i);
        double next = source.score(requireNonNull(source.table().find(item.name())));
        score = i == 0 ? orZero(next) : combine(score, next);
      }
      call.keys.countWork(sources.size());
      result.score(item.name(), score);
    }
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
