/** The interface of a disk, and file operations. Internal. */
module io.github.skywalker.storage.disk {
  requires io.github.skywalker.util;
  requires org.slf4j;
  requires static jdk.unsupported;
  requires static org.jspecify;

  exports io.github.skywalker.storage.disk to
      io.github.skywalker.machine,
      io.github.skywalker.paxos,
      io.github.skywalker.paxos.tool,
      io.github.skywalker.simulation,
      io.github.skywalker.storage,
      io.github.skywalker.testkit;
}
