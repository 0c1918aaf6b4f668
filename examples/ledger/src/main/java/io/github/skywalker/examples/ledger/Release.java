package io.github.skywalker.examples.ledger;

import java.util.Arrays;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The release that a node imitates, so that one jar can show a rollout. A real service has one jar
 * for each release, and needs no such class.
 */
enum Release {
  /** Lacks the command {@code split} and the feed, and limits the number of accounts. */
  FIRST("1.0", 0),

  /** Adds {@code split}, with a deliberate bug: it throws if a tenant has only one account. */
  FAULTY("2.0", 1),

  /** Corrects the bug. */
  NEWEST("2.1", 1);

  static final String NUMBERS = "1.0, 2.0 or 2.1";

  private final String number;
  private final int machineVersion;

  Release(String number, int machineVersion) {
    this.number = number;
    this.machineVersion = machineVersion;
  }

  static Optional<Release> find(String number) {
    return Arrays.stream(values()).filter(release -> release.number.equals(number)).findFirst();
  }

  int machineVersion() {
    return machineVersion;
  }

  @Override
  public String toString() {
    return number;
  }

  /** Reads the option {@code --release}. */
  static final class Converter implements ITypeConverter<Release> {
    @Override
    public Release convert(String number) {
      return find(number)
          .orElseThrow(
              () -> new TypeConversionException("a release is " + NUMBERS + "; got " + number));
    }
  }
}
