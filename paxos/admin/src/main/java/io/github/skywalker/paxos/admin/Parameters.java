package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.paxos.operations.Names;
import io.github.skywalker.paxos.operations.Parameter;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.HexFormat;
import java.util.List;

/**
 * The parameters in the address of a request. The methods throw {@link IllegalArgumentException} if
 * a parameter is malformed; the message names it.
 */
record Parameters(QueryStringDecoder query) {

  boolean has(String name) {
    return query.parameters().containsKey(name);
  }

  /** Returns the parameter "node", which is the id or the address of a node. */
  int node(Node door) {
    Parameter.ID.check().accept(text("node"));
    try {
      return Names.nodeOf(door, text("node"));
    } catch (NodeException unknown) {
      throw new IllegalArgumentException(unknown.getMessage(), unknown);
    }
  }

  String text(String name) {
    List<String> values = query.parameters().getOrDefault(name, List.of());
    return values.isEmpty() ? "" : values.get(0);
  }

  byte[] bytes(String name) {
    try {
      return HexFormat.of().parseHex(text(name));
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "The parameter \"" + name + "\" must have two hexadecimal digits for each byte",
          malformed);
    }
  }

  int number(String name) {
    long number = longNumber(name);
    if (number != (int) number) {
      throw new IllegalArgumentException("The parameter \"" + name + "\" is too large: " + number);
    }
    return (int) number;
  }

  long longNumber(String name) {
    try {
      return Long.parseLong(text(name));
    } catch (NumberFormatException notANumber) {
      throw new IllegalArgumentException(
          "The parameter \"" + name + "\" must be a number; got \"" + text(name) + '"', notANumber);
    }
  }
}
