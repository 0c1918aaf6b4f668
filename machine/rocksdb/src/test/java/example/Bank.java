package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Int64Value;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import java.nio.ByteBuffer;

class Bank extends RocksMachine<Transfer, String, Int64Value> {
  static final Codecs<Transfer, String, Int64Value> CODECS =
      new Codecs<>(Transfer.CODEC, Codec.text(), Codec.protobuf(Int64Value.parser()));

  Bank(RocksDatabase database) {
    super(database, CODECS);
  }

  @Override
  protected Int64Value apply(Transfer transfer, KeyValueStore state, Execution execution) {
    long received = add(state, transfer.to(), transfer.amount());
    add(state, transfer.from(), -(long) transfer.amount()); // A refusal also drops the line above.
    return Int64Value.of(received);
  }

  @Override
  protected Int64Value answer(String account, KeyValueReader state) {
    return Int64Value.of(balance(state, account));
  }

  private static long add(KeyValueStore state, String account, long amount) {
    long sum = balance(state, account) + amount;
    if (sum < 0 && !account.equals("bank")) {
      throw new RefusedException(account + " lacks " + -sum);
    }
    state.put(account.getBytes(UTF_8), ByteBuffer.allocate(8).putLong(sum).array());
    return sum;
  }

  private static long balance(KeyValueReader state, String account) {
    byte[] value = state.get(account.getBytes(UTF_8));
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }
}
