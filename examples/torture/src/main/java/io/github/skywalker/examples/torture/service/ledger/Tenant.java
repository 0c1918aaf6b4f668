package io.github.skywalker.examples.torture.service.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The accounts of one tenant, through one client. The commands of a client are executed in order,
 * so an answered command proves that no earlier one can still take effect. Thread: any.
 */
record Tenant(RemoteGroup group) {
  static final String REFUSED = "Refused: ";
  static final String DISKS_ARE_FULL = "The disks of the group are full";

  /** Returns the reply to a command. After an {@link IOException}, its outcome is unknown. */
  String execute(String command) throws IOException {
    return reply(send(command).join());
  }

  private CompletableFuture<ProposeResult> send(String command) {
    return group.propose(command.getBytes(UTF_8));
  }

  private String reply(ProposeResult result) throws IOException {
    if (result.output() instanceof byte[] output) {
      String reply = new String(output, UTF_8);
      if (reply.startsWith(REFUSED + DISKS_ARE_FULL)) {
        throw new IOException(group.name() + ": " + reply);
      }
      return reply;
    }
    throw new IOException(group.name() + ": " + result.status() + ": " + result.detail());
  }

  /** Sends commands without waiting in between, and returns their replies. */
  List<String> executeAll(List<String> commands) throws IOException {
    List<String> replies = new ArrayList<>();
    for (CompletableFuture<ProposeResult> result : commands.stream().map(this::send).toList()) {
      replies.add(reply(result.join()));
    }
    return replies;
  }

  /** Opens those of the accounts that do not exist. */
  void open(List<String> accounts) throws IOException {
    for (String reply : executeAll(accounts.stream().map(account -> "open " + account).toList())) {
      var _ = isAccepted(reply, "exists already");
    }
  }

  /** Returns false for the expected refusal. Any other refusal is an error of the ledger. */
  static boolean isAccepted(String reply, String expectedRefusal) {
    if (reply.startsWith(REFUSED) && !reply.contains(expectedRefusal)) {
      throw new BrokenCluster("the ledger has replied: " + reply);
    }
    return !reply.startsWith(REFUSED);
  }

  /** Returns the answer to a linearizable query. */
  String ask(String question) throws IOException {
    try {
      return new String(group.query(question.getBytes(UTF_8)).join(), UTF_8);
    } catch (CompletionException failed) {
      throw new IOException(group.name() + ": " + failed.getMessage(), failed);
    }
  }

  /** Returns up to 1,000 balances after a name, from one moment, whose names have a prefix. */
  SortedMap<String, Long> page(String prefix, String after) throws IOException {
    SortedMap<String, Long> balances = new TreeMap<>();
    ask("page after " + after)
        .lines()
        .takeWhile(line -> line.startsWith(prefix))
        .map(line -> line.split(" ", 2))
        .forEach(words -> balances.put(words[0], Long.parseLong(words[1])));
    return balances;
  }
}
