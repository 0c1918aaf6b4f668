package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.Node;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * An operation at the address {@code POST /data/NAME} of the admin port. It needs the token for
 * actions, and is audited. {@link DataOperations} lists all of them.
 */
public interface DataOperation {

  /** The last part of the address. */
  String name();

  /** The names of all parameters. The audit has them in this order, so put long ones last. */
  List<String> parameters();

  /** Whether the audit has a parameter. It must not have the data of users. */
  default boolean isAudited(String parameter) {
    return true;
  }

  /**
   * Runs the operation. Thread: a virtual one of its own, so the method may wait.
   *
   * @return the answer, to which the port adds {@code "ok": true} unless it has that field. A
   *     failure with {@link IllegalArgumentException} gets the status 400, and any other one 409.
   */
  CompletableFuture<JsonObject> run(Node node, Arguments given);
}
