package io.github.skywalker.testkit.sim.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One execution of a {@link TransferMachine}. It is also the value of the event with the same
 * number.
 *
 * @param group the first id of the group
 * @param number counts the bookings of the group from 1
 * @param balance the balance of the group after the booking
 * @param partner the name of the target; at the target, that of the sender
 * @param wakeUpAt the time at which the machine must be woken next, in milliseconds; 0 for never
 */
@NullMarked
public record Booking(
    int group,
    int number,
    long instance,
    Kind kind,
    Transfer transfer,
    long balance,
    String partner,
    long wakeUpAt) {

  /** The key of an event is the name of its kind. */
  public enum Kind {
    /* For a proposal. */
    SENT,
    BACKLOG_FULL,
    /** The run has no messages, or a disk is full. */
    KEPT,
    /* For a message. */
    CREDITED,
    REFUSED,
    /* For a reply. */
    CONFIRMED,
    REFUNDED,
    NO_GROUP,
    TARGET_DELETED,
    OTHER_REPLY,

    /* For a call of wakeUp. */
    WOKEN;

    public byte[] key() {
      return name().getBytes(UTF_8);
    }
  }

  /** Identifies a transfer by the booking of its sender. */
  public record Transfer(int sender, int number, int amount) {}

  byte[] encode() {
    return Stream.of(
            group,
            number,
            instance,
            kind,
            transfer.sender,
            transfer.number,
            transfer.amount,
            balance,
            partner)
        .map(Object::toString)
        .collect(Collectors.joining(" "))
        .getBytes(UTF_8);
  }

  /** Returns the transfer in the command of a message. */
  static Transfer transferIn(byte[] command) {
    ByteBuffer bytes = ByteBuffer.wrap(command);
    return new Transfer(bytes.getInt(), bytes.getInt(), bytes.getInt());
  }

  static byte[] commandOf(Transfer transfer) {
    return ByteBuffer.allocate(3 * Integer.BYTES)
        .putInt(transfer.sender)
        .putInt(transfer.number)
        .putInt(transfer.amount)
        .array();
  }
}
