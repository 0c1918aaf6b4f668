<?xml version="1.0" encoding="UTF-8"?>
<!-- The versions of all modules of the library, for programs and for the build of the library itself. It has no parent,
     because programs that import it would otherwise get the versions of all other libraries of this build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.github.skywalker</groupId>
  <artifactId>skywalker-bom</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>

  <name>Skywalker BOM</name>
  <description>The versions of all modules of Skywalker.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-util</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-network</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-machine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-admin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-paxos</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-metrics</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-coordination</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.skywalker</groupId>
        <artifactId>skywalker-typed</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- "mvn spotless:apply" needs the plugin in every module, also in this one without sources. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
