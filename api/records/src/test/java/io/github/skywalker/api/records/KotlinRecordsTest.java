package io.github.skywalker.api.records;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LogFormat;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.NestHostAttribute;
import java.lang.classfile.attribute.RecordAttribute;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.constant.ClassDesc;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Kotlin 1.9.25 puts an annotation only on the field of a component, and Kotlin 2.4.21 on both, as
 * Java does. Both reject the targets {@code param}, {@code property} and {@code get}. The tests
 * change classes of Java into those of Kotlin 1.9.
 */
class KotlinRecordsTest {
  public record Item(@StoredAs("zone") String area, @Since(2) long size) {}

  /** How version 0.8.0 has seen that record. */
  record Ignored(String area, long size) {}

  public record Crossed(@StoredAs("b") String a, @StoredAs("c") String b) {}

  private static Class<?> changed(Class<?> record, UnaryOperator<RecordComponentInfo> change)
      throws IOException {
    try (InputStream in =
        record.getResourceAsStream("/" + record.getName().replace('.', '/') + ".class")) {
      byte[] bytes =
          ClassFile.of()
              .transformClass(
                  ClassFile.of().parse(in.readAllBytes()),
                  (builder, element) -> {
                    switch (element) {
                      case RecordAttribute all ->
                          builder.with(
                              RecordAttribute.of(all.components().stream().map(change).toList()));
                      case InnerClassesAttribute _, NestHostAttribute _ -> {} // Of another loader.
                      default -> builder.with(element);
                    }
                  });
      return new ClassLoader(record.getClassLoader()) {
        Class<?> define() {
          return defineClass(record.getName(), bytes, 0, bytes.length);
        }
      }.define();
    }
  }

  private static Class<?> ofKotlin(Class<?> record) throws IOException {
    return changed(record, each -> RecordComponentInfo.of(each.name(), each.descriptor()));
  }

  private final Class<?> type = ofKotlin(Item.class);
  private final RecordCodec<Object> codec = RecordCodec.ofType(type);

  KotlinRecordsTest() throws IOException {}

  private Object item(String area, long size) throws ReflectiveOperationException {
    return type.getConstructor(String.class, long.class).newInstance(area, size);
  }

  @Test
  void anAnnotationOnTheFieldTakesEffect() throws Exception {
    assertEquals(0, type.getRecordComponents()[0].getAnnotations().length);
    assertEquals(2, codec.versionOf(item("a", 1)));
    assertArrayEquals(
        RecordCodec.of(Item.class).encode(new Item("a", 1)), codec.encode(item("a", 1)));
  }

  @Test
  void theDataAndTheLogOfFormat8KeepTheirMeaning() throws Exception {
    byte[] old = RecordCodec.of(Ignored.class).encode(new Ignored("a", 1));
    Object item = item("a", 1);

    assertEquals(item, codec.decode(old));
    assertArrayEquals(old, LogFormat.call(8, () -> codec.encode(item)));
    assertEquals(0, LogFormat.call(8, () -> codec.versionOf(item)));
  }

  /** The two names sort the fields, and so the elements, in different orders. */
  @Test
  void aSetOfFormat8FindsItsElements() throws Exception {
    byte[] old =
        RecordCodec.of(new TypeOf<Set<Ignored>>() {})
            .encode(Set.of(new Ignored("a", 3), new Ignored("b", 2), new Ignored("c", 1)));
    Shape set = new Containers.OfElements(true, codec.shape());

    assertTrue(
        new RecordCodec<Set<?>>(Set.class, "set", set)
            .decode(old)
            .containsAll(List.of(item("a", 3), item("b", 2), item("c", 1))));
  }

  private static void assertRefused(String part, Class<?> record) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> RecordCodec.of(record)).toString();
    assertTrue(message.contains(part), message);
  }

  @Test
  void aNameThatMeantAnotherFieldInFormat8IsRefused() throws IOException {
    var _ = RecordCodec.of(Crossed.class);
    assertRefused("has ignored it", ofKotlin(Crossed.class));
  }

  @Test
  void contradictingAnnotationsAreRefused() throws IOException {
    var other =
        RuntimeVisibleAnnotationsAttribute.of(
            Annotation.of(
                ClassDesc.of(Since.class.getName()), AnnotationElement.ofInt("value", 3)));

    assertRefused(
        "size: the component and its field have different values of @Since",
        changed(Item.class, each -> RecordComponentInfo.of(each.name(), each.descriptor(), other)));
  }
}
