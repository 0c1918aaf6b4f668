package io.github.skywalker.api;

import java.util.concurrent.CompletableFuture;

/**
 * The part of an optional module that runs in each node. A node creates one instance of each class
 * that {@link java.util.ServiceLoader} finds. Other nodes reach it with {@link
 * NodeControl#callExtension}; clients cannot. An extension that is also a {@link RequestListener}
 * listens from the start of its node.
 *
 * <p>Thread: any. No method may block.
 */
public interface NodeExtension {

  /** The name under which callers find this extension. */
  String name();

  /**
   * Answers a request. The request and the answer must each have less than 1 MiB.
   *
   * @param node the node of this instance
   * @return the caller gets the message of a failure
   */
  CompletableFuture<byte[]> answer(Node node, byte[] request);
}
