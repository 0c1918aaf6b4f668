package io.github.skywalker.examples.torture.service.journey;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server has sent a cluster client to another server. The commands had no effect. */
final class Moved extends IOException {

  private static final long serialVersionUID = 1;

  private static final Pattern ERROR = Pattern.compile("MOVED (\\d+) node(\\d+):\\d+");

  final int slot;
  final int node;

  private Moved(Matcher error) {
    super(error.group());
    this.slot = Integer.parseInt(error.group(1));
    this.node = Integer.parseInt(error.group(2));
  }

  /** Throws if a reply is a redirection. */
  static void check(Reply reply) throws Moved {
    Matcher error = ERROR.matcher(reply.text());
    if (reply.isError() && error.matches()) {
      throw new Moved(error);
    }
  }
}
