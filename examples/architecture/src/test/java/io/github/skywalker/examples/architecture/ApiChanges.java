package io.github.skywalker.examples.architecture;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiConstructor;
import japicmp.model.JApiField;
import japicmp.model.JApiHasChangeStatus;
import japicmp.model.JApiMethod;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.ClassClassPath;
import javassist.ClassPool;
import javassist.NotFoundException;
import org.jspecify.annotations.NullMarked;

/**
 * The differences between two archives of classes.
 *
 * @param breaches the changes that break programs written for the older archive
 * @param hasAdditions whether the newer archive has new types or members
 */
record ApiChanges(List<Breach> breaches, boolean hasAdditions) {

  /**
   * A change that breaks programs.
   *
   * @param name the part of the API, as the manual writes it: {@code Layout.Host} for a type,
   *     {@code Node.read} for a member, {@code new Execution} for constructors, and {@code
   *     implements Node} for further abstract methods
   */
  record Breach(String name, String detail) {}

  /** The changes that break only the classes that implement an interface. */
  private static final Set<JApiCompatibilityChangeType> OF_IMPLEMENTATIONS =
      Set.of(
          JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE,
          JApiCompatibilityChangeType.METHOD_NOW_ABSTRACT,
          JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE);

  /** Enums that programs switch over without a default branch. They must not get new constants. */
  private static final String CLOSED_ENUMS = ".*[.$]Status(\\$Fate)?";

  /** Stands for the name of a constructor. */
  private static final String NEW = "new";

  /** A property of a member, or of the type if the member is empty. */
  private record Key(String member, String property) {}

  static ApiChanges between(Path older, Path newer)
      throws IOException, ReflectiveOperationException {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(withLibraries(older));
    options.setNewClassPath(withLibraries(newer));
    // Hidden classes of a release may extend internal types that are gone.
    options
        .getIgnoreMissingClasses()
        .setIgnoreMissingClassRegularExpression(
            List.of(Pattern.compile(Pattern.quote(Rules.ROOT) + ".*")));
    List<Breach> breaches = new ArrayList<>();
    boolean hasAdditions = false;
    try (Archive before = new Archive(older);
        Archive after = new Archive(newer)) {
      for (JApiClass type :
          new JarArchiveComparator(options)
              .compare(
                  new JApiCmpArchive(older.toFile(), "older"),
                  new JApiCmpArchive(newer.toFile(), "newer"))) {
        String name = type.getFullyQualifiedName();
        Class<?> loaded = (type.getOldClass().isPresent() ? before : after).loadClass(name);
        if (!isVisible(loaded)) {
          continue;
        }
        for (JApiCompatibility part : parts(type)) {
          hasAdditions |= ((JApiHasChangeStatus) part).getChangeStatus() == JApiChangeStatus.NEW;
          part.getCompatibilityChanges().stream()
              .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
              .filter(change -> type.getOldClass().isPresent())
              // japicmp calls this change incompatible, contrary to JLS 13.4.16.
              .filter(change ->
                  change.getType() != JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT)
              .forEach(change ->
                  breaches.add(
                      new Breach(
                          nameOf(loaded, type, part, change.getType()),
                          name + ": " + change.getType() + " " + part)));
        }
        if (type.getOldClass().isPresent() && type.getNewClass().isPresent()) {
          Map<Key, String> now = details(after.loadClass(name));
          details(before.loadClass(name))
              .forEach((key, then) -> {
                if (!then.equals(now.get(key))) {
                  breaches.add(
                      new Breach(
                          nameOf(loaded, key.member()),
                          name
                              + ": "
                              + key.property()
                              + " was "
                              + then
                              + ", and is "
                              + now.get(key)));
                }
              });
        }
      }
    }
    return new ApiChanges(breaches, hasAdditions);
  }

  private static String nameOf(
      Class<?> loaded, JApiClass type, JApiCompatibility part, JApiCompatibilityChangeType change) {
    if (type.getNewClass().isEmpty()) {
      return nameOf(loaded, "");
    } else if (OF_IMPLEMENTATIONS.contains(change)) {
      return "implements " + nameOf(loaded, "");
    } else if (part instanceof JApiMethod method) {
      return nameOf(loaded, method.getName());
    } else if (part instanceof JApiField field) {
      return nameOf(loaded, field.getName());
    }
    return nameOf(loaded, part instanceof JApiConstructor ? NEW : "");
  }

  /** A method has the name of the first interface that has declared it. */
  private static String nameOf(Class<?> type, String member) {
    for (Class<?> parent : type.getInterfaces()) {
      if (PromisedApi.contains(parent.getName())
          && Stream.of(parent.getMethods()).anyMatch(each -> each.getName().equals(member))) {
        return nameOf(parent, member);
      }
    }
    String simple = type.getName().replaceFirst(".*\\.", "").replace('$', '.');
    return member.isEmpty() ? simple : member.equals(NEW) ? "new " + simple : simple + "." + member;
  }

  /** Returns a class path on which japicmp finds the supertypes from other libraries. */
  private static List<String> withLibraries(Path archive) {
    return Stream.concat(
            Stream.of(archive.toString()),
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1)))
        .toList();
  }

  private static boolean isVisible(Class<?> type) {
    return type == null
        || ((type.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
            && isVisible(type.getEnclosingClass()));
  }

  private static List<JApiCompatibility> parts(JApiClass type) {
    List<JApiCompatibility> parts = new ArrayList<>(List.of(type, type.getSuperclass()));
    Stream.of(type.getInterfaces(), type.getConstructors(), type.getMethods(), type.getFields())
        .forEach(parts::addAll);
    parts.removeIf(ApiChanges::wasHiddenConstructor);
    return parts;
  }

  /** japicmp also lists the constructors that no program can call. */
  private static boolean wasHiddenConstructor(JApiCompatibility part) {
    return part instanceof JApiConstructor constructor
        && constructor
            .getAccessModifier()
            .getOldModifier()
            .filter(old -> old != AccessModifier.PUBLIC && old != AccessModifier.PROTECTED)
            .isPresent();
  }

  /**
   * The properties that japicmp does not compare: nullness, nested type arguments, sealing, and the
   * values of constants.
   */
  private static Map<Key, String> details(Class<?> type) throws ReflectiveOperationException {
    Map<Key, String> details = new HashMap<>();

    details.put(new Key("", "sealed"), String.valueOf(type.isSealed()));
    details.put(
        new Key("", "null-marked"),
        String.valueOf(
            type.isAnnotationPresent(NullMarked.class)
                || type.getPackage().isAnnotationPresent(NullMarked.class)));
    if (!type.isInterface()) {
      details.put(new Key("", "superclass"), String.valueOf(type.getAnnotatedSuperclass()));
    }
    // A further interface is no breach. japicmp finds the abstract methods that it adds.
    Stream.of(type.getAnnotatedInterfaces())
        .forEach(each -> details.put(new Key("", "implements " + each), "true"));
    if (type.getName().matches(CLOSED_ENUMS)) {
      details.put(new Key("", "constants"), Arrays.toString(type.getEnumConstants()));
    }
    for (Field field : type.getFields()) {
      details.put(
          new Key(field.getName(), field.getName()),
          field.getAnnotatedType() + " " + constantOf(field));
    }
    for (Executable each :
        Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getConstructors())).toList()) {
      if (!each.isSynthetic()) {
        details.put(
            new Key(
                each instanceof Constructor ? NEW : each.getName(),
                each.getName() + Arrays.toString(each.getParameterTypes())),
            Stream.of(each.getTypeParameters())
                    .map(variable -> List.of(variable.getAnnotatedBounds()))
                    .toList()
                + " "
                + each.getAnnotatedReturnType()
                + Arrays.toString(each.getAnnotatedParameterTypes()));
      }
    }

    return details;
  }

  /**
   * Returns the value that compilers copy into programs; null if there is none. It is read from the
   * class file, because the initializer of a released class may need internal types that are gone.
   */
  private static Object constantOf(Field field) throws ReflectiveOperationException {
    ClassPool pool = new ClassPool();
    pool.appendClassPath(new ClassClassPath(field.getDeclaringClass()));
    try {
      return pool.get(field.getDeclaringClass().getName())
          .getDeclaredField(field.getName())
          .getConstantValue();
    } catch (NotFoundException missing) {
      throw new ReflectiveOperationException(missing);
    }
  }

  /** Loads the classes of an archive, also if this build has classes with the same names. */
  private static final class Archive extends URLClassLoader {

    Archive(Path file) throws IOException {
      super(new URL[] {file.toUri().toURL()}, Archive.class.getClassLoader());
    }

    @Override
    public URL getResource(String name) {
      URL own = findResource(name);
      return own != null ? own : super.getResource(name);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      boolean isOwn = findResource(name.replace('.', '/') + ".class") != null;
      return isOwn && findLoadedClass(name) == null
          ? findClass(name)
          : super.loadClass(name, resolve);
    }
  }
}
