package io.github.skywalker.paxos.node.calls;

import com.google.common.base.Enums;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.operations.Row;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.ControlAnswer;
import io.github.skywalker.proto.ResultField;
import io.github.skywalker.proto.ResultRow;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Converts the results of an operator's calls to messages, and back. */
final class ControlCodec {

  private ControlCodec() {}

  static ControlAnswer.Builder write(ControlResult result) {
    ControlAnswer.Builder answer = ControlAnswer.newBuilder();
    result.master().ifPresent(master -> answer.setMaster(MessageCodec.write(master)));
    return answer.setStatus(result.status().name()).setDetail(result.detail());
  }

  static ControlResult read(ControlAnswer answer) {
    Optional<Member> master =
        answer.hasMaster() ? Optional.of(Members.read(answer.getMaster())) : Optional.empty();
    return new ControlResult(
        status(answer.getStatus()), answer.getDetail(), OptionalLong.empty(), master);
  }

  /** Returns the result in a row of an operation that changes a group. */
  static ControlResult read(Row row) {
    Status status = status(row.text("status"));
    return new ControlResult(
        status,
        row.text("detail"),
        status == Status.OK && row.has("version")
            ? OptionalLong.of(row.number("version"))
            : OptionalLong.empty(),
        row.all("address").stream().map(Member::parse).findFirst());
  }

  private static Status status(String name) {
    return Enums.getIfPresent(Status.class, name).or(Status.UNAVAILABLE);
  }

  static ResultRow write(Map<String, Object> row) {
    ResultRow.Builder written = ResultRow.newBuilder();
    row.forEach((name, value) -> {
      ResultField.Builder field = written.addFieldsBuilder().setName(name);
      switch (value) {
        case Long number -> field.setNumber(number);
        case Boolean flag -> field.setFlag(flag);
        case List<?> list -> list.forEach(each -> field.addList(each.toString()));
        default -> field.setText(value.toString());
      }
    });
    return written.build();
  }

  static Map<String, Object> read(ResultRow row) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (ResultField field : row.getFieldsList()) {
      fields.put(
          field.getName(),
          switch (field.getValueCase()) {
            case TEXT -> field.getText();
            case NUMBER -> field.getNumber();
            case FLAG -> field.getFlag();
            case VALUE_NOT_SET -> List.copyOf(field.getListList());
          });
    }
    return fields;
  }
}
