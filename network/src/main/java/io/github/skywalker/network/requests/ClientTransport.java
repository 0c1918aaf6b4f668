package io.github.skywalker.network.requests;

import io.github.skywalker.api.Address;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import java.util.List;

/** Opens the connections of a client. Thread: the client's loop. */
public interface ClientTransport {
  /** The option of a node that limits the values of clients. */
  String VALUE_OPTION = "ManagedOptions.maxClientValueBytes";

  /** Receives the events of one connection. The last call is that of {@link #closed}. */
  interface Listener {
    /** Called when the node has accepted the connection. */
    void opened(Hello answer);

    void received(List<GroupReply> replies);

    void closed(String reason);
  }

  interface Line {
    /** Sends requests. Call it only after {@link Listener#opened}. */
    void send(List<GroupRequest> requests);

    /** Whether the connection takes more requests without a long queue. */
    boolean hasRoom(long maxBytes);

    /** See {@link Destinations#progressOfFrame}. */
    default long progressOfFrame() {
      return 0;
    }

    /** Closes the connection, and tells the listener. Repeated calls have no effect. */
    void close(String reason);
  }

  /** Connects as a client. The listener is not called before the method returns. */
  Line connect(Address node, Listener listener);

  void close();
}
