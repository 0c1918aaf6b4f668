<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.skywalker</groupId>
    <artifactId>skywalker-parent</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>skywalker-examples</artifactId>
  <packaging>pom</packaging>

  <name>Skywalker examples</name>
  <description>Programs that use the library.</description>

  <properties>
    <!-- A release has only the library. -->
    <flatten.skip>true</flatten.skip>
    <gpg.skip>true</gpg.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- For the archive of a service. -->
    <program.name>${project.build.finalName}</program.name>
    <program.manual>examples/${project.build.finalName}/README.md</program.manual>
  </properties>

  <modules>
    <module>architecture</module>
    <module>benchmark</module>
    <module>echo</module>
    <module>files</module>
    <module>journey</module>
    <module>kubernetes</module>
    <module>ledger</module>
    <module>libpaxos</module>
    <module>queue</module>
    <module>reports</module>
    <module>saber</module>
    <module>service</module>
    <module>torture</module>
    <module>versions</module>
    <module>versions/oldest</module>
    <module>versions/relocated</module>
  </modules>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Builds the archive of a service. It must follow the plugin that builds the jar. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>${maven-assembly-plugin.version}</version>
          <configuration>
            <descriptors>
              <descriptor>${project.basedir}/../service/archive/assembly.xml</descriptor>
            </descriptors>
            <finalName>${project.build.finalName}-${project.version}</finalName>
            <appendAssemblyId>false</appendAssemblyId>
            <attach>false</attach>
            <tarLongFileMode>posix</tarLongFileMode>
          </configuration>
          <executions>
            <execution>
              <phase>package</phase>
              <goals>
                <goal>single</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- Benchmarks of other systems in the same run as the library; see benchmark/README.md. -->
    <profile>
      <id>peers</id>
      <modules>
        <module>benchmark/peers</module>
      </modules>
    </profile>
  </profiles>
</project>
