package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.Arrays;

/** The library {@code table} of Lua 5.1. */
final class TableLibrary {

  private TableLibrary() {}

  static Table create(boolean isV0) {
    OrderedTable table = new OrderedTable();
    table.define("getn", in -> (double) in.table(0).length());
    table.define("maxn", TableLibrary::highestKey);
    table.define("insert", TableLibrary::insert);
    table.define("remove", TableLibrary::remove);
    table.define("concat", TableLibrary::concatenate);
    table.define("sort", isV0 ? TableLibrary::sortStably : QuickSort::sort);
    if (!isV0) {
      table.define("foreach", TableLibrary::forEach);
      table.define("foreachi", TableLibrary::forEachElement);
      table.define(
          "setn",
          in -> {
            throw in.run().error("'setn' is obsolete");
          });
    }
    return table;
  }

  private static Object forEach(Arguments in) {
    Table table = in.table(0);
    Object function = in.function(1);
    for (Object[] entry = table.next(in.run(), NIL);
        entry[0] != NIL;
        entry = table.next(in.run(), entry[0])) {
      Object result = in.run().callForOne(function, entry);
      if (result != NIL) {
        return result;
      }
    }
    return Values.NONE;
  }

  private static Object forEachElement(Arguments in) {
    Table table = in.table(0);
    Object function = in.function(1);
    for (int i = 1, length = table.length(); i <= length; i++) {
      Object result = in.run().callForOne(function, (double) i, table.at(i));
      if (result != NIL) {
        return result;
      }
    }
    return Values.NONE;
  }

  private static Object highestKey(Arguments in) {
    return in.table(0).keys(in.run()).stream()
        .mapToDouble(key -> key instanceof Double number ? number : 0)
        .reduce(0, Math::max);
  }

  private static Object insert(Arguments in) {
    Table table = in.table(0);
    if (in.size() != 2 && in.size() != 3) {
      throw in.run().error("wrong number of arguments to 'insert'");
    }
    int index = in.size() == 2 ? table.length() + 1 : in.integer(1);
    for (int i = table.length() + 1; i > index; i--) {
      table.setAt(in.run(), i, table.at(i - 1));
    }
    table.setAt(in.run(), index, in.get(in.size() - 1));
    return Values.NONE;
  }

  private static Object remove(Arguments in) {
    Table table = in.table(0);
    int length = table.length();
    int index = in.integer(1, length);
    if (index < 1 || index > length) {
      return Values.NONE;
    }
    Object removed = table.at(index);
    for (int i = index; i <= length; i++) {
      table.setAt(in.run(), i, table.at(i + 1));
    }
    return removed;
  }

  private static Object concatenate(Arguments in) {
    Table table = in.table(0);
    String separator = in.get(1) == NIL ? "" : in.text(1);
    int last = in.integer(3, table.length());
    StringBuilder all = new StringBuilder();
    for (long i = in.integer(2, 1); i <= last; i++) {
      Object value = table.at((int) i);
      String text = Values.text(in.run(), value);
      if (text == null) {
        throw in.run()
            .error(
                "invalid value ("
                    + Values.typeOf(value)
                    + ") at index "
                    + i
                    + " in table for 'concat'");
      }
      in.run().append(all, text);
      in.run().append(all, i < last ? separator : "");
    }
    return in.run().string(all);
  }

  /** The merge sort of machine version 0. A script can observe the order of its comparisons. */
  private static Object sortStably(Arguments in) {
    Table table = in.table(0);
    table.requireWritable();
    Object[] values = new Object[table.length()];
    in.run().allocate(8L * values.length);
    Arrays.setAll(values, i -> table.at(i + 1));
    for (int width = 1; width < values.length; width *= 2) {
      Object[] runs = values.clone();
      for (int start = 0; start + width < values.length; start += 2 * width) {
        int middle = start + width;
        int end = Math.min(middle + width, values.length);
        int left = start;
        int right = middle;
        for (int i = start; i < end; i++) {
          boolean takesRight = left == middle || (right < end && less(in, runs[right], runs[left]));
          values[i] = runs[takesRight ? right++ : left++];
        }
      }
    }
    table.setAll(in.run(), 0, values);
    return Values.NONE;
  }

  /** Compares two elements for {@code table.sort}. */
  static boolean less(Arguments in, Object a, Object b) {
    return in.get(1) == NIL
        ? Operators.less(in.run(), a, b, false)
        : Values.isTrue(in.run().callForOne(in.get(1), a, b));
  }
}
