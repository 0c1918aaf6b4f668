package io.github.skywalker.paxos.admin.data;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments of a {@link DataOperation}. The methods throw {@link IllegalArgumentException} if
 * one is missing or malformed.
 */
public record Arguments(Map<String, List<String>> byName) {

  /** Returns all values of a parameter that may be repeated. */
  public List<String> all(String name) {
    return byName.getOrDefault(name, List.of());
  }

  /** Returns the value of a parameter that may be missing. */
  public Optional<String> optional(String name) {
    if (all(name).size() > 1) {
      throw new IllegalArgumentException("The parameter \"" + name + "\" is given more than once");
    }
    return all(name).stream().findFirst();
  }

  /** Returns the value of a required parameter. */
  public String text(String name) {
    return optional(name)
        .orElseThrow(
            () -> new IllegalArgumentException("The parameter \"" + name + "\" is missing"));
  }

  /** Returns a number from 1 to a highest one, or a default. */
  public int count(String name, int byDefault, int highest) {
    String text = optional(name).orElse(Integer.toString(byDefault));
    if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > highest) {
      throw new IllegalArgumentException(
          String.format("The %s must be a number from 1 to %s; got \"%s\"", name, highest, text));
    }
    return Integer.parseInt(text);
  }
}
