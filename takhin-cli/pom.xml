<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.takhin</groupId>
    <artifactId>takhin</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>takhin-cli</artifactId>
  <name>takhin-cli</name>
  <description>The command line. Only its serve command reaches into the daemon.</description>

  <dependencies>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-app</artifactId>
    </dependency>
    <!-- Loaded as a service when consume decodes. -->
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-schema</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Loaded as a service for backups in buckets. -->
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-s3</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- For members of consumer groups alone. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal</artifactId>
    </dependency>
    <!-- JLine's way to the terminal without native libraries of its own, by the JDK's foreign functions. -->
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-terminal-ffm</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline-reader</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <!-- Brings a reader of YAML 1.1. -->
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>at.yawk.lz4</groupId>
      <artifactId>lz4-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
    </dependency>
    <!-- Members of share groups. -->
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-kafka</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- The harness that runs nodes in processes. -->
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-app</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>uk.org.webcompere</groupId>
      <artifactId>system-stubs-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
      <!-- Shell scripts: a filter would take their variables for Maven's. -->
      <resource>
        <directory>src/main/templates</directory>
        <targetPath>io/takhin/cli/complete</targetPath>
      </resource>
      <!-- What `takhin config schema` prints. -->
      <resource>
        <directory>${root.dir}/docs</directory>
        <targetPath>io/takhin/cli/config</targetPath>
        <includes>
          <include>takhin.schema.json</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Daemons have their own ports or network namespaces. -->
          <forkCount>2</forkCount>
          <!-- The longest tests are in the package deploy. If they came last, one process would wait for the other. -->
          <runOrder>reversealphabetical</runOrder>
        </configuration>
      </plugin>
      <!-- The run-time class path in one directory, for the launcher and for packages. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- What packaging/build.sh needs beside the jars. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <!-- Picocli's own jar is Java 5 bytecode, which AOT caches leave out: the packages compile these sources. -->
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>picocli-sources</id>
                <phase>package</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>info.picocli</groupId>
                      <artifactId>picocli</artifactId>
                      <version>${version.picocli}</version>
                      <classifier>sources</classifier>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/sources</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                  <outputName>sbom</outputName>
                  <includeTestScope>false</includeTestScope>
                  <includeProvidedScope>false</includeProvidedScope>
                  <!-- Same input, same bytes. -->
                  <includeBomSerialNumber>false</includeBomSerialNumber>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
