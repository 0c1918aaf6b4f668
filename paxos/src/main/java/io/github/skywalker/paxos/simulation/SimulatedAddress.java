package io.github.skywalker.paxos.simulation;

import io.github.skywalker.network.Admission;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.network.Network;
import java.io.IOException;

/** An address in a simulated network, which no other process can use. */
public record SimulatedAddress(NetworkOpener opener) implements BoundAddress {

  /** Opens the simulated network; see {@link BoundAddress#open}. */
  public interface NetworkOpener {
    Network open(byte[] dataId, int boot, Admission admission, Network.Receiver receiver)
        throws IOException;
  }

  @Override
  public Network open(byte[] dataId, int boot, Admission admission, Network.Receiver receiver)
      throws IOException {
    return opener.open(dataId, boot, admission, receiver);
  }

  @Override
  public void close() {}
}
