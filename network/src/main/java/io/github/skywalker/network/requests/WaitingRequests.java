package io.github.skywalker.network.requests;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.GroupRequest;
import java.util.ArrayList;
import java.util.List;

/** The requests of a client that wait for one connection. Thread: the client's loop. */
final class WaitingRequests {
  private List<GroupRequest> requests = new ArrayList<>();

  /** The number of requests at the beginning that have their own copies of their values. */
  private int detached;

  boolean isEmpty() {
    return requests.isEmpty();
  }

  void add(GroupRequest request) {
    requests.add(request);
  }

  /** Removes all requests, and returns them. */
  List<GroupRequest> take() {
    List<GroupRequest> all = requests;
    requests = new ArrayList<>();
    detached = 0;
    return all;
  }

  /** See {@link Destinations#detachValues}. */
  void detachValues() {
    requests.subList(detached, requests.size()).replaceAll(WaitingRequests::copy);
    detached = requests.size();
  }

  private static GroupRequest copy(GroupRequest request) {
    GroupRequest.Builder copy = request.toBuilder().setValue(copy(request.getValue()));
    for (int i = 0; i < request.getValuesCount(); i++) {
      copy.setValues(i, copy(request.getValues(i)));
    }
    return copy.build();
  }

  private static ByteString copy(ByteString value) {
    return ByteString.copyFrom(value.asReadOnlyByteBuffer());
  }
}
