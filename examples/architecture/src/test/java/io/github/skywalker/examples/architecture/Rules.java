package io.github.skywalker.examples.architecture;

import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.core.domain.JavaModifier.SYNTHETIC;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Map.entry;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.cycle_detection.CycleDetector;
import com.tngtech.archunit.library.cycle_detection.Edge;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.bytecode.ClassFile;

/** The rules for the dependencies of modules, and for the purity of the protocol. */
final class Rules {

  static final String ROOT = "io.github.skywalker.";

  private static final String GUAVA = " com.google.common";
  private static final String NETTY = " io.netty";
  private static final String PROTOBUF = " com.google.protobuf";
  private static final String LEVELDB = " org.iq80.leveldb org.fusesource";

  /** The other modules and the libraries that each module of the library may use. */
  private static final Map<String, String> ALLOWED =
      Map.ofEntries(
          entry("api", "org.bouncycastle"),
          entry("api.metrics", "api io.micrometer io.prometheus"),
          entry("api.typed", "api" + PROTOBUF),
          entry("api.records", "api api.typed com.google.gson"),
          entry(
              "paxos.admin",
              "api api.metrics api.records api.typed client coordination machine.tables paxos"
                  + " com.google.gson io.micrometer"
                  + NETTY),
          entry(
              "paxos.tool",
              "api client api.records machine.tables storage storage.disk paxos paxos.admin picocli"
                  + " com.google.gson ch.qos.logback org.bouncycastle"),
          entry(
              "spring",
              "api api.metrics api.records client coordination paxos paxos.admin"
                  + " org.springframework net.javacrumbs.shedlock"),
          entry("util", GUAVA),
          entry("proto", PROTOBUF),
          entry("storage.disk", "util"),
          entry("simulation", "storage.disk"),
          entry("storage", "util storage.disk" + LEVELDB),
          entry("network", "api util proto" + PROTOBUF + NETTY),
          entry("coordination", "api"),
          entry("client", "api util proto network"),
          entry("machine", "api util proto storage storage.disk" + PROTOBUF),
          entry("machine.rocksdb", "api api.typed util org.rocksdb" + GUAVA),
          entry("machine.tables", "api api.records api.typed util machine.rocksdb" + GUAVA),
          entry(
              "paxos",
              "api util proto storage storage.disk network machine"
                  + LEVELDB
                  + GUAVA
                  + PROTOBUF
                  + NETTY),
          entry(
              "testkit",
              "api api.records api.typed util proto simulation storage storage.disk network machine"
                  + " paxos"
                  + PROTOBUF));

  /**
   * The packages at the top of the module {@code paxos}. Each one uses only those after it. The
   * empty name is the package of {@code PaxosNode}.
   */
  private static final List<String> LAYERS =
      List.of(
          "simulation",
          "",
          "node",
          "backup",
          "operations",
          "managed",
          "controllers",
          "group",
          "runtime",
          "protocol");

  private static final String PROTOCOL = ROOT + "paxos.protocol";
  private static final String CORE = PROTOCOL + ".core";
  private static final String HEARTBEATS = PROTOCOL + ".heartbeats";

  private static final String DATA_PATHS = ROOT + "paxos.DataPaths";
  private static final String MACHINE_SPACE = ROOT + "machine.space";

  /** The one class of its package that two threads share. */
  private static final String SHARE = MACHINE_SPACE + ".MachineShare";

  private static final String READS = CORE + ".WaitingReads";
  private static final String CALLBACK = ROOT + "api.ProposeCallback";
  private static final List<String> ANNOTATIONS =
      List.of("org.jspecify.annotations", "com.google.errorprone.annotations");
  private static final Set<String> JAVA_BASE = packagesOfJdk("java.base");
  private static final Set<String> JAVA = packagesOfJdk("java.");

  private static final Pattern DESCRIPTOR = Pattern.compile("L([a-z]\\w*+(?:/[\\w$]++)++)[;<]");

  /** Methods and fields that depend on the time, the place or the JVM. */
  private static final String IMPURE =
      """
      java.lang.System.(nanoTime|currentTimeMillis|identityHashCode|getProperty|getenv)
      | java.lang.Thread.sleep | java.time.Instant.now | java.lang.Math.random
      | java.util.(Locale|TimeZone).getDefault | java.util.UUID.randomUUID
      | java.util.(Set.of|Set.copyOf|Map.copyOf|Map.ofEntries|Collections.shuffle)
      | java.util.*[.]parallel(Stream)?
      | java.util.(concurrent.ThreadLocalRandom|Random|IdentityHashMap|WeakHashMap).*
      | java.(time.LocalDate|io.File|nio.file[.]|net[.]).*
      """;

  private static final String TIME_OF_DAY =
      """
      java.lang.System.currentTimeMillis
      | java.time.(Instant|LocalDate|LocalDateTime|OffsetDateTime|ZonedDateTime).now
      | java.time.(Clock|InstantSource).system.*
      | java.util.(Date.<init>|Calendar.getInstance|GregorianCalendar.<init>)
      """;

  private static final String HEALTH = ROOT + "paxos.controllers.health.";

  private static final String SIZE = "(?:size\\(\\)|[cC]ount\\(\\)|[mM]embers\\b|voters\\b)";

  /** A doubled number that is compared with a size, or half of a size that is no index. */
  private static final Pattern MAJORITY =
      Pattern.compile(
          "\\b2 \\* [^;{&|]*? [<>]=? [^;{&|]*?%1$s|%1$s\\s[<>]=? 2 \\* [a-z]|(?<!get\\(\\w{1,20}\\.)%1$s[^;{,.]{0,30}?/ 2\\b"
              .formatted(SIZE));

  private final JavaClasses all;
  private final Map<JavaClass, Set<String>> uses = new HashMap<>();

  Rules(JavaClasses all) {
    this.all = all;
  }

  /** Examples may use any library, the promised API, and the module {@code examples/service}. */
  ArchRule modules() {
    return classes().should(useOnly("the allowed modules and libraries", Rules::moduleMayUse));
  }

  /** The packages at the top of the module {@code paxos} use each other in one direction. */
  ArchRule layers() {
    return classes()
        .that(DescribedPredicate.describe("are in paxos", type -> isInPaxos(type.getName())))
        .should(useOnly("the same or later packages of " + LAYERS, Rules::layerMayUse));
  }

  /** A class whose package is missing in {@link #LAYERS} may use nothing. */
  private static boolean layerMayUse(JavaClass from, String to) {
    int layer = layerOf(from.getName());
    return layer >= 0 && (!isInPaxos(to) || layerOf(to) >= layer);
  }

  private static boolean isInPaxos(String type) {
    return type.startsWith(ROOT) && moduleOf(type).equals("paxos");
  }

  private static int layerOf(String type) {
    String name = type.substring((ROOT + "paxos.").length());
    return LAYERS.indexOf(name.substring(0, Math.max(0, name.indexOf('.'))));
  }

  /** A program can use each promised type and member without naming an internal type. */
  ArchRule signatures() {
    return classes()
        .that(
            DescribedPredicate.describe(
                "are promised", type -> PromisedApi.contains(type.getName()) && isVisible(type)))
        .should(
            new ArchCondition<>("name only promised types in their signatures") {
              @Override
              public void check(JavaClass from, ConditionEvents events) {
                signatureTypes(from)
                    .filter(to -> to.getName().startsWith(ROOT))
                    .filter(to -> !PromisedApi.contains(to.getName()) || !isVisible(to))
                    .forEach(to ->
                        events.add(
                            SimpleConditionEvent.violated(
                                from, from.getName() + " exposes " + to.getName())));
              }
            });
  }

  private static Stream<JavaClass> signatureTypes(JavaClass type) {
    List<JavaClass> thrown =
        type.getCodeUnits().stream()
            .filter(Rules::isOpen)
            .flatMap(unit -> unit.getExceptionTypes().stream())
            .toList();
    Stream<JavaType> others =
        Stream.<Collection<? extends JavaType>>of(
                type.getSuperclass().stream().toList(),
                type.getInterfaces(),
                type.getTypeParameters(),
                thrown)
            .flatMap(Collection::stream);
    return Stream.concat(
            others.map(JavaType::getAllInvolvedRawTypes),
            type.getMembers().stream()
                .filter(member -> isOpen(member) && !member.getModifiers().contains(SYNTHETIC))
                .map(JavaMember::getAllInvolvedRawTypes))
        .flatMap(Set::stream);
  }

  private static boolean isVisible(JavaClass type) {
    return isOpen(type) && type.getEnclosingClass().map(Rules::isVisible).orElse(true);
  }

  private static boolean isOpen(HasModifiers part) {
    return part.getModifiers().contains(PUBLIC) || part.getModifiers().contains(PROTECTED);
  }

  ArchRule core() {
    return classes()
        .that()
        .resideInAnyPackage(PROTOCOL + "..", MACHINE_SPACE)
        .and()
        .doNotHaveFullyQualifiedName(SHARE)
        .should(
            useOnly(
                "pure types",
                (from, to) ->
                    isPure(from, to, new HashSet<>())
                        && !(isWithin(from.getName(), HEARTBEATS) && isWithin(to, CORE))));
  }

  ArchRule determinism() {
    return noClasses()
        .that()
        .resideInAnyPackage(PROTOCOL + "..", ROOT + "machine..")
        .and()
        .doNotHaveFullyQualifiedName(SHARE)
        .and()
        .doNotHaveFullyQualifiedName(ROOT + "machine.tables.EntryFile") // It is the checkpoint.
        .and()
        .doNotHaveFullyQualifiedName(ROOT + "machine.tables.KeyField") // It encodes given dates.
        .and()
        .resideOutsideOfPackage(ROOT + "machine.rocksdb..")
        .should()
        .accessTargetWhere(isNamed(IMPURE));
  }

  /**
   * Clocks that are set or jump must not affect the protocol. One class notices suspensions and
   * reads the time of day for groups. The other one is used by clients. Outside nodes, the tool
   * also dates certificates, and reads times such as "15m".
   */
  ArchRule timeOfDay() {
    DescribedPredicate<JavaClass> uptime =
        DescribedPredicate.describe(
            "/proc/uptime", type -> new String(bytesOf(type), ISO_8859_1).contains("/proc/uptime"));
    return noClasses()
        .that()
        .resideOutsideOfPackages(
            ROOT + "examples..", ROOT + "testkit..", ROOT + "api.metrics..", ROOT + "paxos.admin..")
        .and()
        .doNotHaveFullyQualifiedName(ROOT + "api.RequestId")
        .and()
        .haveNameNotMatching(ROOT + "paxos.tool.(Authority|CertificateDirectory|PastTime)")
        .and()
        .doNotHaveFullyQualifiedName(ROOT + "util.SuspensionClocks")
        .should()
        .accessTargetWhere(isNamed(TIME_OF_DAY))
        .orShould(ArchCondition.from(uptime));
  }

  /**
   * Controllers learn about the replicas of other nodes only from the facts of a group. Rule I7.
   */
  ArchRule facts() {
    return noClasses()
        .that()
        .resideInAnyPackage(
            ROOT + "paxos.controllers..",
            ROOT + "paxos.managed..",
            ROOT + "paxos.operations..",
            ROOT + "paxos.backup..")
        .and()
        .haveNameNotMatching(HEALTH + "(FactReader|PeerGroups|HostedReplica)(\\$.*)?")
        .should()
        .accessTargetWhere(isNamed(HEALTH + "HostedReplica[.].*"));
  }

  /**
   * Outside the protocol and its heartbeats, one formula says whether a peer is up. The released
   * call {@code ClusterControl.hears} only passes the grant on. Rule I7.
   */
  ArchRule contact() {
    return noClasses()
        .that()
        .resideOutsideOfPackages(PROTOCOL + "..", ROOT + "testkit..")
        .and()
        .haveNameNotMatching(
            HEALTH + "FactReader|" + ROOT + "paxos.node.(HeartbeatLoop|calls.RemoteControl)")
        .should()
        .accessTargetWhere(isNamed(HEARTBEATS + ".Grants.hears"));
  }

  /** Returns the places at which a source text computes a majority by itself. */
  static List<String> majoritiesIn(String source) {
    String code = source.replaceAll("(?s)/\\*.*?\\*/|//[^\\n]*", "").replaceAll("\\s+", " ");
    return MAJORITY.matcher(code).results().map(MatchResult::group).toList();
  }

  /** Returns the packages of each cycle. */
  List<List<String>> cycles() {
    return cycles(all.stream().toList(), Rules::packageOf);
  }

  /** Returns the classes of each cycle within one package. A nested class counts as its owner. */
  List<List<String>> cyclesOfClassesIn(String name) {
    return cycles(
        all.stream().filter(type -> type.getPackageName().equals(name)).toList(),
        type -> type.replaceFirst("\\$.*", ""));
  }

  private List<List<String>> cycles(List<JavaClass> types, UnaryOperator<String> unitOf) {
    Set<String> units = new TreeSet<>();
    types.forEach(type -> units.add(unitOf.apply(type.getName())));
    List<Edge<String>> edges =
        types.stream()
            .flatMap(type ->
                uses(type).stream()
                    .map(to -> List.of(unitOf.apply(type.getName()), unitOf.apply(to))))
            .filter(pair -> units.contains(pair.get(1)) && !pair.get(0).equals(pair.get(1)))
            .distinct()
            .map(pair -> Edge.create(pair.get(0), pair.get(1)))
            .toList();
    return CycleDetector.detectCycles(units, edges).stream()
        .map(cycle -> cycle.getEdges().stream().map(Edge::getOrigin).sorted().toList())
        .toList();
  }

  /** The module of a type of this project, by the name of its package below {@link #ROOT}. */
  static String moduleOf(String type) {
    String name = type.substring(ROOT.length());
    return ALLOWED.keySet().stream()
        .filter(module -> isWithin(name, module))
        .max(Comparator.comparingInt(String::length))
        .orElse(name.replaceFirst("^(\\w+\\.\\w+).*", "$1"));
  }

  private static boolean moduleMayUse(JavaClass from, String to) {
    String module = moduleOf(from.getName());
    boolean isExample = module.startsWith("examples.");
    List<String> allowed = List.of(ALLOWED.getOrDefault(module, "").split(" "));
    if (to.startsWith(ROOT)) {
      String other = moduleOf(to);
      if (module.equals("machine.rocksdb")
          && (isWithin(to, MACHINE_SPACE) || to.equals(DATA_PATHS))) {
        return true;
      }
      return other.equals(module)
          || allowed.contains(other)
          || (isExample && (PromisedApi.contains(to) || other.equals("examples.service")));
    }
    return isExample
        || JAVA.contains(packageOf(to))
        || isWithin(to, "org.slf4j")
        || Stream.concat(allowed.stream(), ANNOTATIONS.stream())
            .anyMatch(library -> isWithin(to, library));
  }

  /**
   * Whether the core may use a type: one of java.base, a value of the API, the checks, a hint to
   * the compiler, or a type of the machines or for bytes that uses only such types itself. It may
   * carry the callback of a proposal, but never call it.
   */
  private boolean isPure(JavaClass from, String type, Set<String> asked) {
    if (!type.startsWith(ROOT)) {
      return JAVA_BASE.contains(packageOf(type)) || ANNOTATIONS.contains(packageOf(type));
    }
    String outermost = type.replaceFirst("\\$.*", "");
    return switch (moduleOf(type)) {
      case "paxos" ->
          (isWithin(type, CORE)
                  || isWithin(type, HEARTBEATS)
                  || type.equals(PROTOCOL + ".Times")
                  || packageOf(type).equals(from.getPackageName()))
              && !(type.equals(READS) && accesses(from, READS));
      case "api" ->
          (type.equals(CALLBACK) && !accesses(from, CALLBACK))
              || isValue(all.get(outermost).reflect());
      case "util" ->
          outermost.equals(ROOT + "util.Invariant")
              || outermost.equals(ROOT + "util.Rare")
              || outermost.equals(ROOT + "util.NotInlined")
              || ((outermost.startsWith(ROOT + "util.Byte")
                      || outermost.equals(ROOT + "util.Checksum")
                      || outermost.equals(ROOT + "util.IntMap")
                      || outermost.equals(ROOT + "util.NodeIds")
                      || outermost.equals(ROOT + "util.SmallLists")
                      || outermost.equals(ROOT + "util.Labels")
                      || outermost.equals(ROOT + "util.NoDescriptorException")
                      || outermost.equals(ROOT + "util.ExceptionText"))
                  && usesOnlyPureTypes(type, asked));
      case "machine" -> usesOnlyPureTypes(type, asked);
      default -> false;
    };
  }

  private boolean usesOnlyPureTypes(String type, Set<String> asked) {
    return !asked.add(type)
        || uses(all.get(type)).stream().allMatch(to -> isPure(all.get(type), to, asked));
  }

  private static boolean accesses(JavaClass from, String type) {
    return from.getAccessesFromSelf().stream()
        .anyMatch(access -> access.getTargetOwner().getName().equals(type));
  }

  private static boolean isValue(Class<?> type) {
    return type.isRecord() || type.isEnum() || (type.isSealed() && type.isInterface());
  }

  private ArchCondition<JavaClass> useOnly(String what, BiPredicate<JavaClass, String> allowed) {
    return new ArchCondition<>("use only " + what) {
      @Override
      public void check(JavaClass from, ConditionEvents events) {
        for (String to : uses(from)) {
          if (!allowed.test(from, to)) {
            events.add(SimpleConditionEvent.violated(from, from.getName() + " uses " + to));
          }
        }
      }
    };
  }

  /**
   * The types that a class uses. ArchUnit misses constants, casts and local variables, so the types
   * in the constant pool are added.
   */
  Set<String> uses(JavaClass type) {
    return uses.computeIfAbsent(
        type,
        _ -> {
          Set<String> names = new TreeSet<>();
          byte[] bytes = bytesOf(type);
          Stream.concat(
                  classNamesIn(bytes).stream(),
                  DESCRIPTOR
                      .matcher(new String(bytes, ISO_8859_1))
                      .results()
                      .map(found -> found.group(1)))
              .filter(name -> !name.startsWith("["))
              .forEach(name -> names.add(name.replace('/', '.')));
          type.getDirectDependenciesFromSelf().stream()
              .map(use -> use.getTargetClass().getBaseComponentType())
              .filter(target -> !target.isPrimitive())
              .forEach(target -> names.add(target.getName()));
          return names;
        });
  }

  private static Set<String> classNamesIn(byte[] bytes) {
    try {
      return new ClassFile(new DataInputStream(new ByteArrayInputStream(bytes)))
          .getConstPool()
          .getClassNames();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] bytesOf(JavaClass type) {
    try {
      return Files.readAllBytes(Path.of(type.getSource().orElseThrow().getUri()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static DescribedPredicate<JavaAccess<?>> isNamed(String names) {
    Pattern pattern = Pattern.compile(names, Pattern.COMMENTS);
    return DescribedPredicate.describe(
        "the result differs between runs",
        access ->
            pattern.matcher(access.getTargetOwner().getName() + "." + access.getName()).matches());
  }

  private static String packageOf(String type) {
    return type.substring(0, Math.max(0, type.lastIndexOf('.')));
  }

  private static boolean isWithin(String name, String parent) {
    return name.startsWith(parent + ".");
  }

  /** The packages that JDK modules with this prefix export without restriction. */
  private static Set<String> packagesOfJdk(String prefix) {
    return ModuleFinder.ofSystem().findAll().stream()
        .map(ModuleReference::descriptor)
        .filter(module -> module.name().startsWith(prefix))
        .flatMap(module -> module.exports().stream())
        .filter(exported -> !exported.isQualified())
        .map(exported -> exported.source())
        .collect(Collectors.toUnmodifiableSet());
  }
}
