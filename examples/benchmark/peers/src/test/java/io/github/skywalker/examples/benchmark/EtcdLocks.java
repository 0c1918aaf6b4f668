package io.github.skywalker.examples.benchmark;

import static io.github.skywalker.examples.benchmark.EtcdMessages.bytes;
import static io.github.skywalker.examples.benchmark.EtcdMessages.encode;
import static io.github.skywalker.examples.benchmark.EtcdMessages.number;

import com.google.protobuf.ByteString;
import io.github.skywalker.examples.benchmark.locks.LockSystem;
import io.github.skywalker.examples.benchmark.locks.LockWorker;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The services Lock and Election at the leader of etcd, for {@code benchmark locks}. They run its
 * package {@code concurrency} inside the server.
 */
final class EtcdLocks implements LockSystem {
  // The numbers of fields in the messages of etcd's API.
  private static final int GRANT_TTL = 1;
  private static final int GRANTED_ID = 2;
  private static final int KEEP_ALIVE_ID = 1;
  private static final int NAME = 1;
  private static final int LEASE = 2;
  private static final int LOCKED_KEY = 2;
  private static final int UNLOCK_KEY = 1;

  public static void main(String[] arguments) throws Exception {
    LockWorker.serve(new EtcdLocks(), arguments);
  }

  @Override
  public String start(Path directory, List<Closeable> servers) throws IOException {
    return Integer.toString(EtcdStore.startServers(directory, servers));
  }

  @Override
  public Contender connect(String address, Duration lease) throws IOException {
    return new Session(new GrpcConnection(Integer.parseInt(address)), lease);
  }

  private static final class Session implements Contender {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final GrpcConnection leader;
    private final long id;
    private final Future<?> renewals;

    /** Renews three times in a lease, as etcd's own client does. */
    Session(GrpcConnection leader, Duration lease) throws IOException {
      this.leader = leader;
      ByteString ttl = encode(GRANT_TTL, lease.toSeconds());
      this.id = number(call("/etcdserverpb.Lease/LeaseGrant", ttl), GRANTED_ID);
      long period = lease.toMillis() / 3;
      this.renewals = timer.scheduleAtFixedRate(this::renew, period, period, TimeUnit.MILLISECONDS);
    }

    private ByteString call(String path, ByteString request) throws IOException {
      return Waiting.result(path, leader.call(path, request));
    }

    private void renew() {
      try {
        call("/etcdserverpb.Lease/LeaseKeepAlive", encode(KEEP_ALIVE_ID, id));
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }

    private ByteString claim(String path, String name) throws Exception {
      if (renewals.isDone()) {
        renewals.get();
      }
      return call(path, encode(NAME, ByteString.copyFromUtf8(name)).concat(encode(LEASE, id)));
    }

    @Override
    public void underLock(Runnable task) throws Exception {
      ByteString key = bytes(claim("/v3lockpb.Lock/Lock", "lock"), LOCKED_KEY);
      try {
        task.run();
      } finally {
        call("/v3lockpb.Lock/Unlock", encode(UNLOCK_KEY, key));
      }
    }

    @Override
    public void lead(String election) throws Exception {
      claim("/v3electionpb.Election/Campaign", election);
    }

    @Override
    public void close() {
      timer.shutdownNow();
      leader.close();
    }
  }
}
