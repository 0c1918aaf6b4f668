package io.github.skywalker.examples.saber.ensemble;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** Writes and reads lists of nodes and numbers, separated by spaces. */
final class Words {

  private Words() {}

  static String of(Collection<?> values) {
    return Joiner.on(' ').join(values);
  }

  static <T> List<T> parse(String text, Function<String, T> parser) {
    return Splitter.on(' ').omitEmptyStrings().splitToStream(text).map(parser).toList();
  }
}
