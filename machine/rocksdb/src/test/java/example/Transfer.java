package example;

import io.github.skywalker.api.typed.Codec;
import java.io.IOException;

record Transfer(String from, String to, int amount) {
  static final Codec<Transfer> CODEC =
      new Codec<>() {
        @Override
        public byte[] encode(Transfer transfer) {
          return Codec.text().encode(transfer.from + "\n" + transfer.to + "\n" + transfer.amount);
        }

        @Override
        public Transfer decode(byte[] bytes) throws IOException {
          String[] lines = Codec.text().decode(bytes).split("\n", 3);
          return new Transfer(lines[0], lines[1], Integer.parseInt(lines[2]));
        }
      };
}
