package io.github.skywalker.examples.benchmark.features;

import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/** Makes the commands and queries of a case, for random rows. Thread: one. */
final class Requests {
  private final Case subject;
  private final byte[] value;
  private long count;

  Requests(Case subject) {
    this.subject = subject;
    this.value = value(subject.bytes());
  }

  /** Returns bytes that no store can compress. */
  static byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    new Random(bytes).nextBytes(value);
    return value;
  }

  Record next() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int row = random.nextInt(subject.rows());
    String tenant = Items.tenantOf(row);
    int id = row % Items.PAGE;
    return switch (subject.feature()) {
      case PUT, PUT_WITH_KEY -> new Items.Put(tenant, id, 1, stamped());
      case GET -> new Items.Get(tenant, id);
      case PUT_PAGE -> new Items.Put(tenant, 0, Items.PAGE, stamped());
      case GET_PAGE -> new Items.GetPage(tenant);
      case QUEUE -> new Items.Take(Items.tenantOf(0));
      case INDEX_PUT -> new Items.PutRanked(tenant, id, 1, random.nextInt(Items.PAGE), stamped());
      case INDEX_GET -> new Items.Find(tenant, id);
      case TIMER -> new Items.Remind(tenant, count++);
      case MESSAGE -> new Items.Send(tenant, id, stamped());
      case EVENT -> new Items.Emit(tenant, value);
      default -> throw new IllegalStateException("No request of the service: " + subject);
    };
  }

  /** A store might skip a write that changes nothing. A call encodes its command at once. */
  private byte[] stamped() {
    value[0] = (byte) count++;
    return value;
  }
}
