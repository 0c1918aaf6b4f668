package io.github.skywalker.examples.journey.server.tracking;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import com.google.common.collect.ImmutableSortedSet;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The options of CLIENT TRACKING ON.
 *
 * @param redirect the id of the client that receives the messages; 0 for the client itself
 * @param prefixes one character for each byte. None is the start of another one.
 */
record TrackingOptions(Set<Flag> flags, long redirect, ImmutableSortedSet<String> prefixes) {
  /** The memory of a prefix besides its text. */
  private static final int PREFIX_BYTES = 48;

  enum Flag {
    BCAST,
    OPTIN,
    OPTOUT,
    NOLOOP
  }

  boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /** Returns the prefix of a key; null if it has none. */
  @Nullable String prefixOf(byte[] key) {
    String name = Bytes.text(key);
    String prefix = prefixes.floor(name);
    return prefix != null && name.startsWith(prefix) ? prefix : null;
  }

  long heldBytes() {
    return prefixes.stream().mapToLong(prefix -> PREFIX_BYTES + (long) prefix.length()).sum();
  }

  /**
   * Parses CLIENT TRACKING.
   *
   * @param old the present options; null if tracking is off
   * @return the new options; null for OFF
   * @throws CommandException if the command is invalid
   */
  static @Nullable TrackingOptions parse(
      Request.Call call, @Nullable TrackingOptions old, LongPredicate isConnected) {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    List<String> prefixes = new ArrayList<>();
    long redirect = 0;
    for (int i = 3; i < call.size(); i++) {
      String option = call.keyword(i);
      if (option.equals("redirect") && i + 1 < call.size()) {
        require(redirect == 0, "A client can only redirect to a single other client");
        redirect =
            call.integer(++i).orElseThrow(() -> new CommandException(ErrorMessages.NO_INTEGER));
        require(isConnected.test(redirect), "The client ID you want redirect to does not exist");
      } else if (option.equals("prefix") && i + 1 < call.size()) {
        DataLimits.check("prefix", call.words()[++i].length, DataLimits.KEY_BYTES);
        prefixes.add(Bytes.text(call.words()[i]));
      } else {
        flags.add(
            Enums.getIfPresent(Flag.class, Ascii.toUpperCase(option))
                .toJavaUtil()
                .orElseThrow(CommandException::syntax));
      }
    }
    if (call.keyword(2).equals("off")) {
      return null;
    }
    require(call.keyword(2).equals("on"), "syntax error");
    boolean broadcasts = flags.contains(Flag.BCAST);
    require(broadcasts || prefixes.isEmpty(), "PREFIX option requires BCAST mode to be enabled");
    checkModes(flags, old);
    if (broadcasts && prefixes.isEmpty()) {
      return new TrackingOptions(flags, redirect, ImmutableSortedSet.of(""));
    }
    return new TrackingOptions(
        flags, redirect, join(old == null ? ImmutableSortedSet.of() : old.prefixes, prefixes));
  }

  private static void checkModes(Set<Flag> flags, @Nullable TrackingOptions old) {
    String later =
        " before disabling tracking for this client, and then re-enabling it with a different"
            + " mode.";
    boolean broadcasts = flags.contains(Flag.BCAST);
    boolean optsIn = flags.contains(Flag.OPTIN);
    boolean optsOut = flags.contains(Flag.OPTOUT);
    require(
        old == null || old.has(Flag.BCAST) == broadcasts,
        "You can't switch BCAST mode on/off" + later);
    require(!(broadcasts && (optsIn || optsOut)), "OPTIN and OPTOUT are not compatible with BCAST");
    require(!(optsIn && optsOut), "You can't specify both OPTIN mode and OPTOUT mode");
    require(
        old == null || !((optsIn && old.has(Flag.OPTOUT)) || (optsOut && old.has(Flag.OPTIN))),
        "You can't switch OPTIN/OPTOUT mode" + later);
  }

  private static ImmutableSortedSet<String> join(NavigableSet<String> old, List<String> added) {
    String rule = "'. Prefixes for a single client must not overlap.";
    NavigableSet<String> all = new TreeSet<>();
    for (String prefix : added) {
      String existing = overlap(old, prefix);
      if (existing != null) {
        throw new CommandException(
            "ERR Prefix '" + prefix + "' overlaps with an existing prefix '" + existing + rule);
      }
      String earlier = overlap(all, prefix);
      if (earlier != null) {
        throw new CommandException(
            "ERR Prefix '" + earlier + "' overlaps with another provided prefix '" + prefix + rule);
      }
      all.add(prefix);
    }
    all.addAll(old);
    return ImmutableSortedSet.copyOf(all);
  }

  private static @Nullable String overlap(NavigableSet<String> prefixes, String prefix) {
    String before = prefixes.floor(prefix);
    if (before != null && prefix.startsWith(before)) {
      return before;
    }
    String after = prefixes.higher(prefix);
    return after != null && after.startsWith(prefix) ? after : null;
  }

  private static void require(boolean condition, String error) {
    if (!condition) {
      throw new CommandException("ERR " + error);
    }
  }
}
