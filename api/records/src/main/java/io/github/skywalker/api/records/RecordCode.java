package io.github.skywalker.api.records;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the class file of a record proves. Reflection cannot tell generated members from others.
 *
 * @param onlyKeepsFields whether the constructor and the accessors are the generated ones
 * @param hasGeneratedEquals whether {@code equals} is the generated one
 */
record RecordCode(boolean onlyKeepsFields, boolean hasGeneratedEquals) {
  private static final RecordCode UNKNOWN = new RecordCode(false, false);

  private static final ClassValue<RecordCode> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected RecordCode computeValue(Class<?> type) {
          return read(type);
        }
      };

  static RecordCode of(Class<?> record) {
    return BY_CLASS.get(record);
  }

  private static RecordCode read(Class<?> record) {
    try (InputStream in =
        record.getResourceAsStream("/" + record.getName().replace('.', '/') + ".class")) {
      if (in == null) {
        return UNKNOWN;
      }
      ClassModel file = ClassFile.of().parse(in.readAllBytes());
      MethodType equals = MethodType.methodType(boolean.class, Object.class);
      return new RecordCode(
          onlyKeepsFields(file, record.getRecordComponents()),
          stepsOf(file, "equals", equals).equals("load 0, load 1, generate equals, return"));
    } catch (IOException | IllegalArgumentException unreadable) {
      return UNKNOWN; // Each value of the record is then tested.
    }
  }

  private static boolean onlyKeepsFields(ClassModel file, RecordComponent[] components) {
    StringBuilder constructor = new StringBuilder("load 0, call java/lang/Record.<init>, ");
    int slot = 1;
    for (RecordComponent each : components) {
      String name = each.getName();
      String accessor = stepsOf(file, name, MethodType.methodType(each.getType()));
      if (!accessor.equals("load 0, GETFIELD " + name + ", return")) {
        return false;
      }
      constructor.append("load 0, load ").append(slot).append(", PUTFIELD " + name + ", ");
      slot += each.getType() == long.class || each.getType() == double.class ? 2 : 1;
    }
    List<Class<?>> types = Stream.of(components).<Class<?>>map(RecordComponent::getType).toList();
    return stepsOf(file, ConstantDescs.INIT_NAME, MethodType.methodType(void.class, types))
        .equals(constructor + "return");
  }

  /** Returns the instructions of a method as a text. */
  private static String stepsOf(ClassModel file, String name, MethodType type) {
    return file.methods().stream()
        .filter(method -> method.methodName().equalsString(name))
        .filter(method -> method.methodType().equalsString(type.descriptorString()))
        .map(MethodModel::code)
        .flatMap(code -> code.stream().flatMap(each -> each.elementStream()))
        .filter(Instruction.class::isInstance)
        .map(step ->
            switch (step) {
              case LoadInstruction load -> "load " + load.slot();
              case FieldInstruction field -> field.opcode() + " " + field.name().stringValue();
              case InvokeInstruction call ->
                  "call " + call.owner().asInternalName() + "." + call.name().stringValue();
              case InvokeDynamicInstruction call -> "generate " + call.name().stringValue();
              case ReturnInstruction _ -> "return";
              default -> "other";
            })
        .collect(Collectors.joining(", "));
  }
}
