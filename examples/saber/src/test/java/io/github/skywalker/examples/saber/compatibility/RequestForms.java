package io.github.skywalker.examples.saber.compatibility;

import io.github.skywalker.examples.saber.wire.Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;

/**
 * Requests that ZooKeeper's present client does not send: with null in place of a string or list,
 * with further bytes or without the last field, and with invalid arguments.
 */
final class RequestForms {

  static final String ROOT = "/forms";

  record Form(String name, byte[] frame) {}

  private final List<Form> forms = new ArrayList<>();

  private RequestForms() {}

  static List<Form> all() {
    RequestForms all = new RequestForms();
    for (String path : Arrays.asList(ROOT, ROOT + "/missing/a", "", "relative", ROOT + "/")) {
      all.addWithPath(path);
    }
    all.addWithoutPath();
    return all.forms;
  }

  private void addWithPath(String path) {
    String at = " \"" + path + "\"";
    for (int type :
        List.of(OpCode.exists, OpCode.getData, OpCode.getChildren, OpCode.getChildren2)) {
      add("read" + at, type, out -> out.putString(path).putBool(false));
    }
    for (int type : List.of(OpCode.getACL, OpCode.sync, OpCode.getEphemerals)) {
      add("path only" + at, type, out -> out.putString(path));
    }
    for (int type : List.of(OpCode.create, OpCode.create2, OpCode.createContainer)) {
      add("null ACL" + at, type, out -> out.putString(path).putBuffer(null).putInt(-1).putInt(0));
      for (int flags : List.of(-1, 0, 4, 6, 7)) {
        add(
            "flags " + flags + at,
            type,
            out -> open(out.putString(path).putBuffer(null)).putInt(flags));
      }
    }
    add("null data" + at, OpCode.setData, out -> out.putString(path).putBuffer(null).putInt(-1));
    add("null ACL" + at, OpCode.setACL, out -> out.putString(path).putInt(-1).putInt(-1));
    add("version -2" + at, OpCode.setACL, out -> open(out.putString(path)).putInt(-2));
    for (int type : List.of(OpCode.delete, OpCode.check)) {
      add("version -2" + at, type, out -> out.putString(path).putInt(-2));
    }
    for (int type : List.of(OpCode.checkWatches, OpCode.removeWatches, OpCode.addWatch)) {
      for (int kind : List.of(-1, 1, 9)) {
        add("kind " + kind + at, type, out -> out.putString(path).putInt(kind));
      }
    }
  }

  private void addWithoutPath() {
    add("ping", OpCode.ping, out -> out);
    add("null prefix", OpCode.getEphemerals, out -> out.putString(null));
    add("empty lists", OpCode.setWatches, out -> out.putLong(0).putInt(0).putInt(0).putInt(0));
    for (int type : List.of(OpCode.multi, OpCode.multiRead)) {
      add("no parts", type, RequestForms::end);
      add("unknown part", type, out -> end(out.putInt(999).putBool(false).putInt(-1)));
    }
    add(
        "disabled",
        OpCode.reconfig,
        out -> out.putString("x").putString(null).putString(null).putLong(-1));
    for (String scheme : Arrays.asList("digest", "ip", "sasl", "x509", "world", "auth", "")) {
      add(
          "scheme " + scheme,
          OpCode.auth,
          out -> out.putInt(0).putString(scheme).putString("name"));
    }
    add("without JAAS", OpCode.sasl, out -> out.putString(""));
  }

  private static Encoder open(Encoder out) {
    return out.putInt(1).put(Ids.OPEN_ACL_UNSAFE.get(0));
  }

  private static Encoder end(Encoder out) {
    return out.putInt(-1).putBool(true).putInt(-1);
  }

  private void add(String description, int type, UnaryOperator<Encoder> body) {
    String name = "type " + type + ", " + description;
    byte[] frame = body.apply(new Encoder().putInt(1).putInt(type)).toArray();
    forms.add(new Form(name, frame));
    if (!description.contains("\"") || description.endsWith(ROOT + "\"")) {
      forms.add(new Form(name + ", longer", Arrays.copyOf(frame, frame.length + 3)));
      if (frame.length > 8) {
        forms.add(new Form(name + ", shorter", Arrays.copyOf(frame, frame.length - 1)));
      }
    }
  }
}
