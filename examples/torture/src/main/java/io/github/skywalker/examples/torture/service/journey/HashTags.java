package io.github.skywalker.examples.torture.service.journey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;

/** A hash tag for each group. A key that begins with a tag belongs to that group. */
final class HashTags {

  static final int SLOTS = 16_384;

  private final List<String> tags = new ArrayList<>();

  HashTags(int groups) {
    for (int number = 0; tags.size() < groups; number++) {
      if (slot(Integer.toString(number)) * groups / SLOTS == tags.size()) {
        tags.add("{" + number + "}");
      }
    }
  }

  /** Returns the tag of a group. Higher numbers wrap around. */
  String of(int group) {
    return tags.get(group % tags.size());
  }

  /** Returns the slot of a tag: its CRC-16, as in Redis Cluster. */
  static int slot(String tag) {
    int crc = 0;
    for (byte each : tag.getBytes(ISO_8859_1)) {
      crc ^= (each & 0xff) << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : (crc << 1) ^ 0x1021;
      }
    }
    return crc & (SLOTS - 1);
  }
}
