package io.github.skywalker.examples.torture.service.saber;

import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.ANY_VERSION;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.BAD_VERSION;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.NODE_EXISTS;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.NO_NODE;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.OK;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.PERSISTENT;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.SEQUENTIAL;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.check;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.createNode;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.multi;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.setData;

import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.service.Filler;
import io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.Znode;
import io.github.skywalker.examples.torture.workload.Keys;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Executes the commands of the history as requests of ZooKeeper. A key is a node with its value as
 * data. A key that gets only appends has a sequential child for each word instead.
 */
final class SaberConnection implements Connection {

  /** Scales the padding of commands down, because the whole tree is in the heap. */
  private static final int PADDING_DIVISOR = 8;

  private static final NodeAnswer DONE = new NodeAnswer(Step.Type.OK, "");

  private final ZooKeeperClient client;

  SaberConnection(ZooKeeperClient client) {
    this.client = client;
  }

  @Override
  public NodeAnswer execute(int group, Command command) throws IOException {
    String path = "/" + command.key();
    boolean isList = Keys.getsOnlyAppends(command.key());
    return switch (command.kind()) {
      case READ -> new NodeAnswer(Step.Type.OK, isList ? readList(path) : value(read(path)));
      case WRITE -> write(path, padded(command.value(), command));
      case APPEND -> isList ? addChild(path, command) : append(path, command);
      case CAS -> {
        Optional<Znode> found = read(path);
        yield value(found).equals(command.expected())
            ? replace(path, found, padded(command.value(), command))
            : new NodeAnswer(Step.Type.MISMATCH, "");
      }
    };
  }

  private static String padded(String value, Command command) {
    return Filler.pad(value, command.padding() / PADDING_DIVISOR);
  }

  private static String value(Optional<Znode> node) {
    return node.map(found -> Filler.unpad(found.data())).orElse("");
  }

  private Optional<Znode> read(String path) throws IOException {
    client.sync();
    return client.get(path);
  }

  private String readList(String path) throws IOException {
    client.sync();
    return client.children(path).stream()
        .sorted(Comparator.comparing(child -> child.substring(child.indexOf('-'))))
        .map(child -> child.substring(0, child.indexOf('-')))
        .collect(Collectors.joining(" "));
  }

  private NodeAnswer write(String path, String data) throws IOException {
    return client.execute(setData(path, data, ANY_VERSION), NO_NODE) == OK
        ? DONE
        : replace(path, Optional.empty(), data);
  }

  private NodeAnswer append(String path, Command command) throws IOException {
    Optional<Znode> found = read(path);
    String value = (value(found) + " " + command.value()).strip();
    return replace(path, found, padded(value, command));
  }

  /** Sets the data of a node, unless the node has changed since it was found. */
  private NodeAnswer replace(String path, Optional<Znode> found, String data) throws IOException {
    int code;
    if (found.isEmpty()) {
      code = client.execute(createNode(path, data, PERSISTENT), NODE_EXISTS);
    } else if (found.get().version() % 2 == 0) {
      code = client.execute(setData(path, data, found.get().version()), BAD_VERSION);
    } else {
      code =
          client.execute(
              multi(setData(path, data, ANY_VERSION), check(path, found.get().version() + 1)),
              BAD_VERSION);
    }
    return code == OK ? DONE : new NodeAnswer(Step.Type.FAIL, "the node has changed");
  }

  /** The padding replaces the data of the parent, so that the tree does not keep it. */
  private NodeAnswer addChild(String path, Command command) throws IOException {
    ZooKeeperClient.Request add = createNode(path + "/" + command.value() + "-", "", SEQUENTIAL);
    if (command.padding() > 0) {
      add = multi(add, setData(path, padded("", command), ANY_VERSION));
    }
    if (client.execute(add, NO_NODE) == NO_NODE) {
      client.execute(createNode(path, "", PERSISTENT), NODE_EXISTS);
      client.execute(add);
    }
    return DONE;
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
