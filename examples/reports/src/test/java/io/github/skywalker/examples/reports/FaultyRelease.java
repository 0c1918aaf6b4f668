package io.github.skywalker.examples.reports;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.api.Execution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/** A release of the application whose coordination throws at each command with a certain key. */
public final class FaultyRelease {
  private static final String MACHINE = "io/github/skywalker/coordination/CoordinationMachine";

  /** The code that the release runs before each command. */
  public static final class Bug {
    private Bug() {}

    public static void check(Execution command) {
      String key = System.getProperty("faulty.key");
      if (new String(command.copyValue(), ISO_8859_1).contains(key)) {
        throw new IllegalStateException("a bug at the key " + key);
      }
    }
  }

  private FaultyRelease() {}

  /** Writes the changed classes into a directory, and returns the arguments for the JVM. */
  static List<String> create(Path jar, Path classes, String key) throws IOException {
    String bug = Type.getInternalName(Bug.class);
    write(classes, bug, read(bug));
    ClassWriter changed = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    new ClassReader(read(MACHINE))
        .accept(
            new ClassVisitor(Opcodes.ASM9, changed) {
              @Override
              public MethodVisitor visitMethod(
                  int access, String name, String type, String signature, String[] thrown) {
                MethodVisitor method = super.visitMethod(access, name, type, signature, thrown);
                return name.equals("execute") ? callingFirst(bug, method) : method;
              }
            },
            0);
    write(classes, MACHINE, changed.toByteArray());
    return List.of(
        "-Dfaulty.key=" + key,
        "-Dloader.path=" + classes,
        "-cp",
        jar.toString(),
        "org.springframework.boot.loader.launch.PropertiesLauncher");
  }

  private static MethodVisitor callingFirst(String bug, MethodVisitor method) {
    return new MethodVisitor(Opcodes.ASM9, method) {
      @Override
      public void visitCode() {
        super.visitCode();
        visitVarInsn(Opcodes.ALOAD, 1);
        String type = Type.getMethodDescriptor(Type.VOID_TYPE, Type.getType(Execution.class));
        visitMethodInsn(Opcodes.INVOKESTATIC, bug, "check", type, false);
      }
    };
  }

  private static byte[] read(String name) throws IOException {
    try (var in = FaultyRelease.class.getResourceAsStream("/" + name + ".class")) {
      return in.readAllBytes();
    }
  }

  private static void write(Path classes, String name, byte[] bytes) throws IOException {
    Path file = classes.resolve(name + ".class");
    Files.createDirectories(file.getParent());
    Files.write(file, bytes);
  }
}
