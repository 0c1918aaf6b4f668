package io.github.skywalker.paxos.operations;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts between the words of an operator and the numbers of groups and nodes. Thread: any. */
public final class Names {

  private Names() {}

  /** Returns a request in which numbers stand for the names of groups and addresses of nodes. */
  static Request resolve(Request request, Node node) {
    List<String> words = new ArrayList<>(request.arguments());
    for (int i = 0; i < words.size(); i++) {
      Parameter parameter = request.operation().parameters().get(i);
      String word = words.get(i);
      if (parameter.name().equals("group") && !ShardRequests.named(node, word).isEmpty()) {
        requireShardsAllowed(request.operation(), node, word);
      } else if (parameter.equals(Parameter.GROUP) || parameter.equals(Parameter.ANY_GROUP)) {
        words.set(i, Integer.toString(groupOf(node, word)));
      } else if (List.of(Parameter.ID, Parameter.DOWN, Parameter.STOPPED).contains(parameter)) {
        words.set(
            i,
            Joiner.on(',')
                .join(Lists.transform(Parameter.words(word), each -> nodeOf(node, each))));
      }
    }
    return new Request(request.operation(), words, request.node());
  }

  private static void requireShardsAllowed(Operation operation, Node node, String word) {
    if (operation.shardUse == ShardUse.REFUSED) {
      ShardRequests.refusal(node, word, '"' + operation.name() + '"', operation.whyOneGroup)
          .ifPresent(refusal -> {
            throw refusal;
          });
    }
  }

  /** A number is a name only if no group has it as its id. So a result stays as it is. */
  private static int groupOf(Node node, String word) {
    Integer id = Ints.tryParse(word);
    Optional<Catalog> catalog = LayoutRows.catalogOf(node);
    if (id != null
        && (node.groups().contains(id) || catalog.flatMap(all -> all.nameOf(id)).isPresent())) {
      return id;
    }
    Optional<Layout.Group> named = catalog.flatMap(all -> all.layout().group(word));
    if (named.isPresent()) {
      return named.get().id();
    } else if (catalog.isPresent() && word.equals(Labels.CATALOG_NAME)) {
      return Catalog.GROUP;
    } else if (id != null && id >= 0) {
      return id;
    }
    String advice =
        catalog.isPresent()
            ? "\"placement\" lists the groups"
            : "Static groups have numbers, which \"groups\" lists";
    throw new NodeException(Status.INVALID_NODE, "There is no group \"" + word + "\". " + advice);
  }

  /**
   * Returns the id of the node that a word names, which {@link Parameter#ID} has accepted.
   *
   * @throws NodeException if the word is an address that no node has
   */
  public static int nodeOf(Node node, String word) {
    if (!word.contains(":")) {
      return Integer.parseInt(word);
    } else if (word.contains("=")) { // Messages name a lost node in this way.
      return Member.parse(word).nodeId();
    }
    // A lost node has the address of its successor.
    Stream<Member> managed =
        LayoutRows.catalogOf(node).stream()
            .flatMap(catalog -> catalog.overview().nodes().stream())
            .filter(host -> host.state() != Layout.State.LOST)
            .map(Layout.Host::member);
    return Stream.concat(managed, node.control().nodes().stream())
        .filter(member -> isNamed(member, word))
        .findFirst()
        .orElseThrow(() -> unknownNode(word))
        .nodeId();
  }

  /** Like {@link #nodeOf}, for the value of {@link Parameter#STOPPED}. */
  public static Set<Integer> nodesOf(Node node, String withCommas) {
    Parameter.STOPPED.check().accept(withCommas);
    return Parameter.words(withCommas).stream()
        .map(word -> nodeOf(node, word))
        .collect(Collectors.toSet());
  }

  /** Returns whether a word is the id or the address of a node. */
  public static boolean isNamed(Member node, String word) {
    if (!word.contains(":")) {
      return node.nodeId() == Integer.parseInt(word);
    }
    Address address = Address.parse(word);
    return address.port() == node.port() && address.host().equalsIgnoreCase(node.host());
  }

  /** Returns the error for an id or an address that no node has. */
  public static NodeException unknownNode(String word) {
    return new NodeException(
        Status.INVALID_NODE,
        "The cluster has no node "
            + word
            + ". \"status\" lists the ids and addresses of its nodes");
  }

  /**
   * Returns a resolved request, unless it has an id that a managed cluster does not know. A static
   * node knows only the members of its own groups. A change of members can be repeated, so its node
   * may be gone.
   */
  static Request requireKnown(Request request, Node door) {
    boolean hasId =
        request.argument(Parameter.ID).isPresent() && !request.operation().changesMembers;
    for (int id : List.of(request.node(), hasId ? request.number(Parameter.ID) : 0)) {
      if (id != 0
          && LayoutRows.catalogOf(door).isPresent()
          && knownNodes(door).noneMatch(member -> member.nodeId() == id)
          && door.groups().contains(Catalog.GROUP)) {
        throw unknownNode(Integer.toString(id));
      }
    }
    return request;
  }

  private static Stream<Member> knownNodes(Node node) {
    return Stream.concat(
        node.control().nodes().stream(),
        node.control().catalog().overview().nodes().stream().map(Layout.Host::member));
  }

  /** Returns the arguments of a request for the log, with names and addresses. */
  static String words(Request request, Node node) {
    List<String> words = new ArrayList<>(request.arguments());
    for (int i = 0; i < words.size(); i++) {
      Integer id = Ints.tryParse(words.get(i));
      Parameter parameter = request.operation().parameters().get(i);
      if (id != null && parameter.name().equals("group")) {
        words.set(i, RowLabels.nameOf(id, labelsOf(node)).orElse(words.get(i)));
      } else if (id != null
          && List.of(Parameter.ID, Parameter.TARGET, Parameter.FROM, Parameter.TO)
              .contains(parameter)) {
        words.set(i, labelsOf(node).ofNode(id));
      }
    }
    return String.join(" ", words);
  }

  static Labels labelsOf(Node node) {
    return LayoutRows.catalogOf(node).map(RowLabels::of).orElse(Labels.NONE);
  }

  /** Returns a node of this process for a sentence. */
  static String of(Node node) {
    return labelsOf(node).ofNode(node.self().nodeId());
  }
}
