package io.github.skywalker.paxos.operations;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Shard;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A parameter of an operation.
 *
 * @param name the name in the address of a request; in capitals, the name on a command line
 * @param help what to give
 * @param kind the type of the value
 * @param isOptional whether it may be left out; such parameters come last
 * @param check throws {@link IllegalArgumentException} for a word that is no valid value
 */
public record Parameter(
    String name, String help, Kind kind, boolean isOptional, Consumer<String> check) {

  /** The type of a value. */
  public enum Kind {
    /** An {@code int}. */
    NUMBER,
    /** Any word that the check accepts. */
    TEXT,
    /** "true" or "false". On a command line, it is an option without a value. */
    FLAG
  }

  static final Parameter GROUP = name("group", "the name or the number of a group");
  static final Parameter ANY_GROUP = GROUP.optional(GROUP.help + "; default: all groups");

  /** A node that is an argument of an operation, or the node on which an operation runs. */
  public static final Parameter ID = node("id", "the id of a node, or its host:port");

  /** A node that joins. Front ends repeat the operation as long as this node catches up. */
  public static final Parameter MEMBER =
      text("member", "id=host:port, with the port for other nodes", Member::parse);

  /** A node of a managed cluster. */
  static final Parameter TARGET =
      node("target", "the id of a node, or its host:port for other nodes");

  static final Parameter FROM =
      node("from", "the node that gives up its replica: its id or host:port");
  static final Parameter TO = node("to", "the node that gets the replica: its id or host:port");

  /** A group that {@link Names} leaves to the operation. */
  static final Parameter NAMED_GROUP = name("group", "the name or the number of a managed group");

  static final Parameter NAME = name("name", "the name of a group");
  static final Parameter SHARDS_NAME = text("name", "the name of the shards", Shard::checkName);
  static final Parameter COUNT =
      number("count", "a number of shards from 1 to " + Shard.MAX_COUNT, 1, Shard.MAX_COUNT);
  static final Parameter ANY_COUNT =
      COUNT.optional("the wanted number of shards; default: twice the present one");
  static final Parameter CONSUMER = name("consumer", "the name of a consumer");
  static final Parameter TYPE = name("type", "the type of a group");
  static final Parameter ANY_ZONE =
      name("zone", "the name of a zone").optional("the name of a zone; default: no preference");
  static final Parameter REPLICAS =
      number(
          "replicas",
          "a number of replicas from 1 to " + Catalog.MAX_REPLICAS,
          1,
          Catalog.MAX_REPLICAS);
  static final Parameter SEARCH =
      new Parameter(
          "search",
          "a part of the name of a group, or its number; default: all groups",
          Kind.TEXT,
          true,
          word -> {});
  static final Parameter LACKING = flag("lacking", "only the groups that lack replicas");
  static final Parameter FORCE =
      flag("force", "drops the messages of the group that have no reply");

  static final Parameter INSTANCE =
      text("instance", "the number of an instance", Parameter::checkInstance);

  static final Parameter COMMAND = number("command", "the number of a command in its instance", 1);

  static final Parameter DOWN =
      new Parameter(
          "down",
          "the ids or addresses of members that are down, with commas; one that has executed the"
              + " command discards that state",
          Kind.TEXT,
          true,
          word -> words(word).forEach(ID.check));

  /** The confirmation of an operator that nodes which do not answer have stopped. */
  public static final Parameter STOPPED =
      text(
          "stopped",
          "the ids or addresses of the lost nodes, with commas; make sure that they have stopped",
          word ->
              words(word).forEach(each -> (each.contains("=") ? MEMBER : ID).check.accept(each)));

  /** Reads ids of nodes with commas between them. */
  static Set<Integer> nodeIds(String word) {
    return words(word).stream().map(Integer::valueOf).collect(Collectors.toSet());
  }

  static List<String> words(String withCommas) {
    return Splitter.on(',').trimResults().omitEmptyStrings().splitToList(withCommas);
  }

  private static Parameter text(String name, String help, Consumer<String> check) {
    return new Parameter(name, help, Kind.TEXT, false, check);
  }

  private Parameter optional(String helpWithDefault) {
    return new Parameter(name, helpWithDefault, kind, true, check);
  }

  private static void checkInstance(String word) {
    Long number = Longs.tryParse(word);
    require(number != null && number >= 1, "the number of an instance", word);
  }

  private static void require(boolean isValid, String expected, String word) {
    if (!isValid) {
      throw new IllegalArgumentException("Expected " + expected + "; got " + word);
    }
  }

  private static Parameter node(String name, String help) {
    Consumer<String> id = number(name, "the id of a node, or its host:port", 1).check;
    Consumer<String> address = Address::parse;
    return text(name, help, word -> (word.contains(":") ? address : id).accept(word));
  }

  private static Parameter name(String name, String help) {
    return text(name, help, word -> Catalog.checkName(help, word));
  }

  private static Parameter number(String name, String help, int least) {
    return number(name, help, least, Integer.MAX_VALUE);
  }

  private static Parameter number(String name, String help, int least, int most) {
    Consumer<String> check =
        word -> {
          Integer number = Ints.tryParse(word);
          require(number != null && number >= least && number <= most, help, word);
        };
    return new Parameter(name, help, Kind.NUMBER, false, check);
  }

  /** Returns the name for a command line, in brackets if the parameter is optional. */
  public String label() {
    String word = kind == Kind.FLAG ? "--" + name : name.toUpperCase(Locale.ROOT);
    return isOptional ? "[" + word + "]" : word;
  }

  private static Parameter flag(String name, String help) {
    return new Parameter(
        name,
        help,
        Kind.FLAG,
        true,
        word -> {
          if (!word.equals("true") && !word.equals("false")) {
            throw new IllegalArgumentException(
                "The parameter \"" + name + "\" is true or false; got " + word);
          }
        });
  }
}
