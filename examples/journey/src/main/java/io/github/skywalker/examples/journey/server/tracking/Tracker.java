package io.github.skywalker.examples.journey.server.tracking;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.server.tracking.TrackingOptions.Flag;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The tracking of one connection. Thread: its event loop for the commands; any for reads and
 * changes of keys. The options change only while the connection has no running command.
 */
public final class Tracker {
  /** The subcommands of CLIENT that {@link #answer} executes. */
  public static final Set<String> SUBCOMMANDS =
      Set.of("tracking", "caching", "getredir", "trackinginfo");

  private final Tracking all;
  private final long id;
  private final Invalidations inbox;

  /** Null while tracking is off. */
  private volatile @Nullable TrackingOptions options;

  /** Whether CLIENT CACHING applies to the present or the next command. */
  private volatile boolean isException;

  private volatile boolean isRedirectBroken;
  private long heldBytes;

  Tracker(Tracking all, long id, Invalidations inbox) {
    this.all = all;
    this.id = id;
    this.inbox = inbox;
  }

  /**
   * Returns whether a command changes the tracking. A transaction would execute it after its reads.
   */
  public static boolean isChangedBy(String name, Request.Call call) {
    return name.equals("client")
        && (call.keyword(1).equals("tracking") || call.keyword(1).equals("caching"));
  }

  /** The messages for this connection, which can result from the tracking of other ones. */
  public Invalidations inbox() {
    return inbox;
  }

  /** The memory of the prefixes and the waiting messages. */
  public long heldBytes() {
    return heldBytes + inbox.bytes();
  }

  /** Whether CLIENT CACHING is in effect. */
  public boolean hasException() {
    return isException;
  }

  /** Ends the effect of CLIENT CACHING. */
  public void endException() {
    isException = false;
  }

  /** Whether the reads of the present command are tracked. */
  public boolean tracksReads() {
    TrackingOptions now = options;
    return now != null && !now.has(Flag.BCAST) && now.has(Flag.OPTIN) == isException;
  }

  /** Notes the keys that the present command reads. */
  public void read(List<byte[]> keys) {
    if (tracksReads()) {
      keys.forEach(key -> all.read(key, id));
    }
  }

  /** Notes a key that an earlier command has read while {@link #tracksReads} was true. */
  public void hasRead(byte[] key) {
    if (options != null) {
      all.read(key, id);
    }
  }

  /** Sends the message for a key that was read, and that is not in the table. */
  public void invalidate(byte[] key) {
    readKeyChanged(key, null);
  }

  void readKeyChanged(byte[] key, @Nullable Tracker writer) {
    TrackingOptions now = options;
    if (now != null && !now.has(Flag.BCAST) && !ignores(now, writer)) {
      send(now, to -> to.add(key, null));
    }
  }

  void anyKeyChanged(byte[] key, @Nullable Tracker writer) {
    TrackingOptions now = options;
    String prefix = now == null ? null : now.prefixOf(key);
    if (now != null && prefix != null && !ignores(now, writer)) {
      send(now, to -> to.add(key, prefix));
    }
  }

  void allKeysChanged() {
    TrackingOptions now = options;
    if (now != null) {
      send(now, Invalidations::addAll);
    }
  }

  private boolean ignores(TrackingOptions now, @Nullable Tracker writer) {
    return now.has(Flag.NOLOOP) && equals(writer);
  }

  private void send(TrackingOptions now, Consumer<Invalidations> message) {
    Tracker receiver = now.redirect() == 0 ? this : all.find(now.redirect());
    if (receiver == null) {
      isRedirectBroken = true;
      inbox.addBrokenRedirect(now.redirect());
    } else {
      message.accept(receiver.inbox);
    }
  }

  int prefixCount() {
    TrackingOptions now = options;
    return now == null ? 0 : now.prefixes().size();
  }

  /** Turns tracking off. */
  public void stop() {
    options = null;
    isException = false;
    isRedirectBroken = false;
    heldBytes = 0;
    all.disable(this);
  }

  /** Called when the connection is closed. */
  public void close() {
    stop();
    all.disconnect(id);
  }

  /** Returns the reply to GETREDIR. Thread: any. */
  public long redirect() {
    TrackingOptions now = options;
    return now == null ? -1 : now.redirect();
  }

  /** Returns the flags for CLIENT LIST. Thread: any. */
  public String flags() {
    TrackingOptions now = options;
    return now == null
        ? ""
        : "t" + (isRedirectBroken ? "R" : "") + (now.has(Flag.BCAST) ? "B" : "");
  }

  /** Answers one of the {@link #SUBCOMMANDS}. */
  public Reply answer(Request.Call call) {
    String name = call.keyword(1);
    boolean isValid =
        name.equals("tracking")
            ? call.size() >= 3
            : call.size() == (name.equals("caching") ? 3 : 2);
    if (!isValid) {
      return Reply.error(ErrorMessages.wrongArity("client|" + name));
    }
    return switch (name) {
      case "tracking" -> track(call);
      case "caching" -> caching(call.keyword(2));
      case "getredir" -> Reply.number(redirect());
      default -> describe();
    };
  }

  private Reply track(Request.Call call) {
    TrackingOptions next;
    try {
      next = TrackingOptions.parse(call, options, other -> all.find(other) != null);
    } catch (CommandException invalid) {
      return Reply.error(invalid.text());
    }
    if (next == null) {
      stop();
    } else {
      options = next;
      isException = false;
      isRedirectBroken = false;
      heldBytes = next.heldBytes();
      all.enable(this, next.has(Flag.BCAST));
    }
    return Reply.OK;
  }

  private Reply caching(String choice) {
    TrackingOptions now = options;
    if (now == null) {
      return Reply.error(
          "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
              + " OPTOUT mode enabled");
    }
    if (!choice.equals("yes") && !choice.equals("no")) {
      return Reply.error(ErrorMessages.SYNTAX);
    }
    Flag needed = choice.equals("yes") ? Flag.OPTIN : Flag.OPTOUT;
    if (!now.has(needed)) {
      return Reply.error(
          "ERR CLIENT CACHING "
              + Ascii.toUpperCase(choice)
              + " is only valid when tracking is enabled in "
              + needed
              + " mode.");
    }
    isException = true;
    return Reply.OK;
  }

  private Reply describe() {
    TrackingOptions now = options;
    List<String> flags = new ArrayList<>(List.of(now == null ? "off" : "on"));
    for (Flag flag : now == null ? Set.<Flag>of() : now.flags()) {
      flags.add(Ascii.toLowerCase(flag.name()));
      if (isException && flag != Flag.NOLOOP) {
        flags.add(flag == Flag.OPTIN ? "caching-yes" : "caching-no");
      }
    }
    if (isRedirectBroken) {
      flags.add("broken_redirect");
    }
    Set<String> prefixes = now == null ? Set.of() : now.prefixes();
    long redirect = redirect();
    return to -> {
      to.map(3);
      to.bulk("flags");
      to.set(flags.size());
      flags.forEach(to::bulk);
      to.bulk("redirect");
      to.number(redirect);
      to.bulk("prefixes");
      to.array(prefixes.size());
      prefixes.forEach(prefix -> to.bulk(Bytes.of(prefix)));
    };
  }
}
