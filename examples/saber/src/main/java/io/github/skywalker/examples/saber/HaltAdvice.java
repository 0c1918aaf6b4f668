package io.github.skywalker.examples.saber;

import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.ensemble.Servers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Puts the repair that fits saber into the reason for which a node has halted. */
final class HaltAdvice {

  /** The library's advice for a refused directory. A server chooses its new node id by itself. */
  private static final Pattern REPLACE_NODE =
      Pattern.compile(
          "(Start a new node|To replace it, start a new node|Replace the node by a new one) with a"
              + " new id and an empty data directory.*?changeEverywhere");

  private HaltAdvice() {}

  static String adapt(String reason, Settings settings) {
    if (!Servers.joinsByItself(settings.self().id())) {
      return reason;
    }
    String repair =
        "Check that no other server has myid "
            + settings.self().id()
            + ", move "
            + settings.data()
            + " away, and start this server again. It then joins as a new node, without a command";
    return REPLACE_NODE.matcher(reason).replaceFirst(Matcher.quoteReplacement(repair));
  }
}
