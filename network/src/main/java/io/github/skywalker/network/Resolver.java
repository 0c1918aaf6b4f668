package io.github.skywalker.network;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.github.skywalker.api.Address;
import io.github.skywalker.util.Clock;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;

/** Resolves host names on separate threads, because that can take many seconds. */
final class Resolver implements AutoCloseable {

  /** The number of names that can be resolved at the same time. */
  private static final int MAX_THREADS = 4;

  private static final int IDLE_SECONDS = 10;

  /** For how long the cached address of a name is used. */
  private static final long FRESH_NANOS = SECONDS.toNanos(2);

  /** The number of letters whose case varies: 32 spellings, which last for 64 seconds. */
  private static final int VARIED_LETTERS = 5;

  private final ThreadPoolExecutor threads;

  Resolver(String threadName) {
    threads = newThreads(MAX_THREADS, threadName);
  }

  /** Returns a pool of daemon threads, which end when they are idle. */
  static ThreadPoolExecutor newThreads(int most, String name) {
    ThreadFactory daemons = new DefaultThreadFactory(name, true);
    var pool =
        new ThreadPoolExecutor(
            most, most, IDLE_SECONDS, SECONDS, new LinkedBlockingQueue<>(), daemons);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /**
   * Resolves a host name. The result for a numeric address is available immediately.
   *
   * @param turn selects one of its addresses
   * @param loop the loop that runs {@code found}
   * @param found receives the address, which is unresolved if the name does not exist
   */
  void resolve(String host, int port, int turn, Executor loop, Consumer<InetSocketAddress> found) {
    if (isNumeric(host)) {
      found.accept(lookUp(host, port, turn));
      return;
    }
    Dialer.executeUnlessClosed(
        threads,
        () -> {
          InetSocketAddress address = lookUp(host, port, turn);
          Dialer.executeUnlessClosed(loop, () -> found.accept(address));
        });
  }

  /** See {@link Network#resolve}. The future is completed by a thread of this object. */
  CompletableFuture<List<Address>> resolveAll(Address name) {
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            List<Address> all =
                lookUpAll(name.host()).stream()
                    .map(each -> new Address(NetUtil.toAddressString(each), name.port()))
                    .toList();
            return all.isEmpty() ? List.of(name) : all;
          },
          threads);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.completedFuture(List.of(name));
    }
  }

  /**
   * Resolves a host name on the calling thread; the result is unresolved if the name does not
   * exist.
   */
  static InetSocketAddress lookUp(String host, int port) {
    return lookUp(host, port, 0);
  }

  private static InetSocketAddress lookUp(String host, int port, int turn) {
    List<InetAddress> all = lookUpAll(host);
    return all.isEmpty()
        ? InetSocketAddress.createUnresolved(host, port)
        : new InetSocketAddress(all.get(Math.floorMod(turn, all.size())), port);
  }

  /**
   * Returns all addresses of a host name, on the calling thread; none if the name does not exist.
   *
   * <p>The JVM caches addresses for 30 seconds and failures for 10, and only JVM-wide settings
   * change that. Its cache distinguishes upper and lower case, but DNS and hosts files do not. So
   * this method uses another spelling every two seconds, and the given one only if that fails.
   */
  static List<InetAddress> lookUpAll(String host) {
    String spelled =
        isNumeric(host) ? host : spelling(host, Math.floorDiv(Clock.SYSTEM.nanos(), FRESH_NANOS));
    List<InetAddress> found = lookUpAs(host, spelled);
    return found.isEmpty() ? lookUpAs(host, host) : found;
  }

  private static List<InetAddress> lookUpAs(String host, String spelled) {
    try {
      List<InetAddress> all = new ArrayList<>();
      for (InetAddress each : InetAddress.getAllByName(spelled)) {
        all.add(isNumeric(host) ? each : named(host, each));
      }
      return Collections.unmodifiableList(all);
    } catch (UnknownHostException unknown) {
      return List.of();
    }
  }

  static boolean isNumeric(String host) {
    return NetUtil.createByteArrayFromIpAddressString(host) != null;
  }

  /** Returns a name in which the bits of a number select the case of the first letters. */
  static String spelling(String host, long number) {
    char[] name = host.toCharArray();
    int letters = 0;
    for (int i = 0; i < name.length && letters < VARIED_LETTERS; i++) {
      if (name[i] < 128 && Character.isLetter(name[i])) {
        boolean isUpper = (number >> letters++ & 1) == 1;
        name[i] = isUpper ? Character.toUpperCase(name[i]) : Character.toLowerCase(name[i]);
      }
    }
    return new String(name);
  }

  /** Returns an address with the given spelling of its name, for messages. */
  private static InetAddress named(String host, InetAddress address) throws UnknownHostException {
    return address instanceof Inet6Address scoped && scoped.getScopeId() != 0
        ? Inet6Address.getByAddress(host, address.getAddress(), scoped.getScopeId())
        : InetAddress.getByAddress(host, address.getAddress());
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
