package io.github.skywalker.examples.journey.server.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Glob;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All commands of the client port, and the command COMMAND, which describes them. */
public final class CommandTable {

  /**
   * A command.
   *
   * @param name the name in lower case
   * @param arity the number of words, with the name; negative if it is the least number
   * @param flags the flags of the command in Redis
   * @param data the definition of a data command; null if the server answers without a database
   */
  public record Entry(String name, int arity, List<String> flags, @Nullable CommandSpec data)
      implements Reply {

    /** Returns whether the command can have this number of words, with the name. */
    public boolean accepts(int words) {
      return arity < 0 ? words >= -arity : words == arity;
    }

    private boolean hasOnlyKeys() {
      return Set.of("watch", "ssubscribe", "sunsubscribe").contains(name);
    }

    @Override
    public void write(ReplyWriter to) {
      to.array(10);
      to.bulk(name);
      to.number(arity);
      to.set(flags.size());
      flags.forEach(to::simple);
      int own = hasOnlyKeys() ? 1 : 0;
      to.number(data == null ? own : data.firstKey());
      to.number(data == null ? -own : data.lastKey());
      to.number(data == null ? own : data.keyStep());
      to.set(0); // The categories of access control lists, tips, key specifications, subcommands.
      to.set(0);
      to.set(0);
      to.set(0);
    }
  }

  private static final Map<String, Entry> BY_NAME = new TreeMap<>();
  private static final IdentityHashMap<CommandSpec, Entry> BY_SPEC = new IdentityHashMap<>();

  static {
    add("journey", -2, "admin", "no_multi");
    add("asking", 1, "fast");
    add("auth", -2, "noscript", "loading", "stale", "fast", "no_auth");
    add("client", -2);
    add("cluster", -2, "no_multi");
    add("command", -1, "loading", "stale");
    add("config", -2);
    add("echo", 2, "fast");
    add("hello", -1, "noscript", "loading", "stale", "fast", "no_auth", "no_multi");
    add("info", -1, "loading", "stale");
    add("latency", -2);
    add("monitor", 1, "admin", "noscript", "loading", "stale", "no_multi");
    add("sentinel", -2, "admin", "noscript", "loading", "stale");
    add("slowlog", -2);
    add("ping", -1, "fast");
    add("quit", -1, "noscript", "loading", "stale", "fast", "no_auth");
    add("readonly", 1, "loading", "stale", "fast");
    add("readwrite", 1, "loading", "stale", "fast");
    add("reset", 1, "noscript", "loading", "stale", "fast", "no_auth");
    add("role", 1, "noscript", "loading", "stale", "fast");
    add("select", 2, "loading", "stale", "fast");
    add("time", 1, "loading", "stale", "fast");
    add("multi", 1, "noscript", "loading", "stale", "fast");
    add("exec", 1, "noscript", "loading", "stale");
    add("discard", 1, "noscript", "loading", "stale", "fast");
    add("watch", -2, "noscript", "loading", "stale", "fast");
    add("unwatch", 1, "noscript", "loading", "stale", "fast");
    add("wait", 3, "noscript");
    add("pubsub", -2);
    for (String kind : List.of("", "p", "s")) {
      add(kind + "subscribe", -2, "pubsub", "noscript", "loading", "stale", "no_multi");
      add(kind + "unsubscribe", -1, "pubsub", "noscript", "loading", "stale", "no_multi");
    }
    for (CommandSpec spec : DataCommands.all()) {
      BY_SPEC.put(
          spec,
          BY_NAME.computeIfAbsent(
              spec.name(), name -> new Entry(name, spec.arity(), spec.flags(), spec)));
    }
  }

  private static final Entry CONFIG_SET =
      new Entry("config", -2, List.of(), DataCommands.find(Bytes.of("config")));

  /** PUBSUB as a data command, which counts the subscribers of the cluster. */
  public static final Entry PUBSUB_OF_CLUSTER =
      new Entry("pubsub", -2, List.of(), DataCommands.find(Bytes.of("pubsub")));

  private CommandTable() {}

  private static void add(String name, int arity, String... flags) {
    BY_NAME.put(name, new Entry(name, arity, List.of(flags), null));
  }

  /** Returns a command; null if there is none with this name. Case does not matter. */
  public static @Nullable Entry find(byte[] name) {
    CommandSpec spec = DataCommands.find(name);
    return spec == null ? BY_NAME.get(Ascii.toLowerCase(Request.text(name))) : BY_SPEC.get(spec);
  }

  /** Returns the command that executes a request. A valid CONFIG SET is a data command. */
  public static @Nullable Entry find(Request.Call call) {
    Entry entry = find(call.words()[0]);
    return entry != null
            && entry.data() == null
            && entry.name().equals("config")
            && ConfigCommands.isReplicated(call)
        ? CONFIG_SET
        : entry;
  }

  public static List<Entry> all() {
    return List.copyOf(BY_NAME.values());
  }

  /** Answers the command COMMAND. */
  public static Reply describe(Request.Call call) {
    return switch (call.size() == 1 ? "info" : call.keyword(1)) {
      case "count" ->
          call.size() == 2
              ? Reply.number(BY_NAME.size())
              : Reply.error(ErrorMessages.wrongArity("command|count"));
      case "docs" -> to -> to.map(0);
      case "list" -> list(call);
      case "info" ->
          call.size() < 3
              ? Reply.array(all())
              : Reply.array(call.from(2).stream().map(CommandTable::info).toList());
      case "getkeys" ->
          call.size() < 4
              ? Reply.error(ErrorMessages.wrongArity("command|getkeys"))
              : keys(new Request.Call(call.from(2).toArray(byte[][]::new)));
      case "help" ->
          Reply.help(
              "COMMAND",
              "COUNT",
              "DOCS",
              "GETKEYS <full-command>",
              "INFO [<command-name> ...]",
              "LIST [FILTERBY PATTERN <pattern>]");
      default -> Reply.error(ErrorMessages.unknownSubcommand("command", call.text(1)));
    };
  }

  private static Reply info(byte[] name) {
    Entry entry = find(name);
    return entry == null ? ReplyWriter::nothing : entry;
  }

  private static Reply list(Request.Call call) {
    boolean isFiltered =
        call.size() == 5 && call.keyword(2).equals("filterby") && call.keyword(3).equals("pattern");
    if (call.size() > 2 && !isFiltered) {
      return Reply.error(ErrorMessages.SYNTAX);
    }
    byte[] pattern = (isFiltered ? call.keyword(4) : "*").getBytes(UTF_8);
    return Reply.lines(
        BY_NAME.keySet().stream()
            .filter(name -> Glob.matches(pattern, name.getBytes(UTF_8)))
            .toList());
  }

  private static Reply keys(Request.Call call) {
    Entry entry = find(call.words()[0]);
    if (entry == null) {
      return Reply.error("ERR Invalid command specified");
    }
    if (!entry.accepts(call.size())) {
      return Reply.error("ERR Invalid number of arguments specified for command");
    }
    CommandSpec spec = entry.data();
    List<byte[]> keys =
        spec != null ? spec.keys(call.words()) : call.from(entry.hasOnlyKeys() ? 1 : call.size());
    return keys.isEmpty() && !entry.name().startsWith("eval")
        ? Reply.error("ERR The command has no key arguments")
        : Reply.array(keys.stream().map(Reply::bulk).toList());
  }
}
