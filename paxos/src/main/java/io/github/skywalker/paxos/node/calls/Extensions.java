package io.github.skywalker.paxos.node.calls;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeExtension;
import io.github.skywalker.api.RequestListener;
import io.github.skywalker.machine.RequestMeter;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;

/** The {@link NodeExtension}s of one node. Thread: any. */
final class Extensions {
  /**
   * A call travels like an operation whose name has this prefix. Its one argument, and the field
   * {@link #ANSWER} of its one row, are in Base64.
   */
  static final String PREFIX = "extension:";

  static final String ANSWER = "answer";

  private final List<NodeExtension> all =
      ServiceLoader.load(NodeExtension.class, NodeExtension.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .toList();

  Extensions(RequestMeter meter) {
    for (NodeExtension each : all) {
      if (each instanceof RequestListener listener) {
        var _ = meter.listen(listener);
      }
    }
  }

  CompletableFuture<byte[]> call(Node node, String name, byte[] request) {
    for (NodeExtension each : all) {
      if (each.name().equals(name)) {
        return CompletableFuture.completedFuture(request)
            .thenCompose(_ -> each.answer(node, request));
      }
    }
    return LocalControl.failed(
        "the node lacks the extension \"" + name + "\". Add skywalker-admin to its program");
  }
}
