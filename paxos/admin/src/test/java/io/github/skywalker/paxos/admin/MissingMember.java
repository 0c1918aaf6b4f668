package io.github.skywalker.paxos.admin;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/** Adds a member that sends no report to the control of a real node. */
final class MissingMember {

  private MissingMember() {}

  /**
   * Returns a node whose cluster seems to have another member.
   *
   * @param why the reason for which there is no report
   */
  static Node addTo(Node node, Member missing, Throwable why) {
    ClusterControl real = node.control();
    ClusterControl control =
        Reflection.newProxy(
            ClusterControl.class,
            (self, method, arguments) -> {
              if (method.getName().equals("nodes")) {
                SortedSet<Member> nodes = real.nodes();
                nodes.add(missing);
                return nodes;
              }
              return method.getName().equals("report") && arguments[0].equals(missing.nodeId())
                  ? CompletableFuture.failedFuture(why)
                  : call(real, method, arguments);
            });
    return Reflection.newProxy(
        Node.class,
        (self, method, arguments) ->
            method.getName().equals("control") ? control : call(node, method, arguments));
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getCause();
    }
  }
}
