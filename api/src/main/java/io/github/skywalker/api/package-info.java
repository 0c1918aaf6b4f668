/**
 * The public interface of Skywalker, a library that replicates your state machines on several nodes
 * with Paxos.
 *
 * <h2>Where to begin</h2>
 *
 * <ol>
 *   <li>Write a {@link StateMachine}: a deterministic class that executes commands. To answer
 *       queries too, implement {@link QueryMachine}. To let the library delete the old log, add a
 *       {@link StreamCheckpoint}.
 *   <li>Describe the cluster with {@link ManagedOptions}: the address of this node, the addresses
 *       at which it finds the others, and a {@link GroupType} that creates your machine.
 *   <li>Start a {@link Node} in each process, with {@code PaxosNode.start} of the artifact {@code
 *       skywalker-paxos}. Wait for {@link Node#ready}.
 *   <li>Get the {@link GroupHandle} of a group from {@link Node#group}. It creates the group,
 *       proposes commands and sends queries.
 *   <li>Check the {@link ProposeResult#fate} of each proposal. It says whether the command has
 *       taken effect, and whether you may repeat it.
 * </ol>
 *
 * <pre>{@code
 * ManagedOptions cluster = ManagedOptions.builder()
 *     .address("db1:7001")
 *     .join("db1:7001", "db2:7001", "db3:7001")
 *     .groupType("counter", group -> group.machine(Counter::new))
 *     .build();
 * Node node = PaxosNode.start(Path.of("data"), cluster);
 * node.ready().join();
 * int visits = node.group("visits").create("counter", 3).join();
 * node.propose(visits, command, result -> System.out.println(result.fate()));
 * }</pre>
 *
 * <h2>Further tasks</h2>
 *
 * <ul>
 *   <li>Repeat a command safely: {@link RequestId} and {@link ProposeOptions}.
 *   <li>Redirect your own clients to the master: {@link NodeOptions#attributes} and {@link
 *       NodeInfo}.
 *   <li>Follow the changes of a group, or send a command to another group: {@link Feeds} and {@link
 *       Effects}.
 *   <li>Set limits, threads and TLS: {@link NodeOptions}, {@link GroupOptions} and {@link
 *       TlsOptions}.
 *   <li>Watch and operate a cluster: {@link Health}, {@link ClusterControl} and {@link Catalog}.
 * </ul>
 *
 * <p>Other artifacts add a client for processes without a node ({@code skywalker-client}), records
 * as commands ({@code skywalker-records}), typed tables and timers ({@code skywalker-tables}),
 * state on disk ({@code skywalker-rocksdb}), elections and locks ({@code skywalker-coordination}),
 * and a simulator for your machine ({@code skywalker-testkit}).
 *
 * <h2>Terms</h2>
 *
 * <p>A <i>group</i> is one replicated log with its state machines, and a <i>replica</i> is its copy
 * on one node. The <i>members</i> of a group vote, and elect a <i>master</i> that orders the
 * proposals. An <i>instance</i> is a position in the log. The cluster chooses the members of a
 * <i>managed</i> group, and you choose those of a <i>static</i> one. An <i>apply loop</i> is a
 * thread that runs state machines. The manual, in {@code api/docs}, has a full glossary.
 *
 * <h2>Environments</h2>
 *
 * <p>On the <b>module path</b>, a module has the name of its main package.
 *
 * <ul>
 *   <li>Require each module whose types you use. {@code io.github.skywalker.paxos} includes this
 *       one.
 *   <li>Put the dependencies that have module names on the module path too, which needs
 *       protobuf-java 3.25.5 or later. LevelDB and RocksDB may be on either path.
 *   <li>Add {@code --add-modules ALL-MODULE-PATH}, or Netty does not find its native library, and
 *       {@code --enable-native-access=io.netty.common}. Netty 4.1 also needs {@code
 *       jdk.unsupported}.
 *   <li>Open the packages of your records to {@code io.github.skywalker.api.records}.
 * </ul>
 *
 * <p>With <b>jlink</b>, the library needs {@code java.base}, {@code java.management}, {@code
 * java.naming} and {@code java.xml}, for EC keys {@code jdk.crypto.ec}, and on the module path
 * {@code java.sql}. Without {@code jdk.unsupported}, the log is written through the page cache,
 * which is slower. Netty 4.1, protobuf-java 3.25 and the Java port of LevelDB cause a warning about
 * {@code sun.misc.Unsafe}. Allow at least 32 MiB of direct memory. A chroot needs neither {@code
 * /proc} nor {@code /dev}.
 *
 * <p>In a <b>shaded jar</b>, exclude the signatures of Bouncy Castle: {@code META-INF/*.SF}, {@code
 * *.DSA} and {@code *.RSA}. All dependencies other than RocksDB can be relocated. A relocated Netty
 * runs without its native library, and the node warns of that.
 *
 * <p>Outside Linux, a node uses the sockets of the JDK, which notice later that another computer is
 * gone. <b>Windows</b> has further differences:
 *
 * <ul>
 *   <li>Java cannot sync a directory, so a power failure can lose acknowledged values. The end of a
 *       process loses nothing.
 *   <li>An open file cannot be replaced, so a machine must close the files of a checkpoint before
 *       it returns. A node repeats a refused rename for at least 2 s.
 *   <li>The data directory of a running node cannot be copied.
 *   <li>A damaged index of the log may be rebuilt only by the next process. Until then, the log
 *       needs more memory.
 * </ul>
 */
@NullMarked
package io.github.skywalker.api;

import org.jspecify.annotations.NullMarked;
