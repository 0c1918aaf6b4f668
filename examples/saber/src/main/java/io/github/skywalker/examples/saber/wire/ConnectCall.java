package io.github.skywalker.examples.saber.wire;

import java.io.IOException;
import java.util.Arrays;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;

/**
 * The first frame of a connection. Older clients omit its last field, the flag for read-only mode,
 * and expect a reply without that field.
 */
public record ConnectCall(ConnectRequest request, boolean hasFlag) {

  public static ConnectCall decode(byte[] frame) throws IOException {
    Decoder padded = new Decoder(Arrays.copyOf(frame, frame.length + 1));
    ConnectRequest request = padded.read(new ConnectRequest());
    return new ConnectCall(request, padded.hasMore());
  }

  /** Returns the reply in the form of the request. */
  public Record reply(ConnectResponse response) {
    return hasFlag ? response : new ResponseWithoutFlag(response);
  }

  private record ResponseWithoutFlag(ConnectResponse response) implements Record {

    @Override
    public void serialize(OutputArchive out, String tag) throws IOException {
      out.writeInt(response.getProtocolVersion(), "protocolVersion");
      out.writeInt(response.getTimeOut(), "timeOut");
      out.writeLong(response.getSessionId(), "sessionId");
      out.writeBuffer(response.getPasswd(), "passwd");
    }

    @Override
    public void deserialize(InputArchive in, String tag) {
      throw new UnsupportedOperationException("A server only writes this record");
    }
  }
}
