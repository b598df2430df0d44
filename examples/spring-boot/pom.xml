<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>example</groupId>
  <artifactId>billing</artifactId>
  <version>1</version>
  <description>A Spring Boot application that is tested over a failover of takhin.</description>

  <properties>
    <java.version>25</java.version>
    <takhin.version>0.3.0-SNAPSHOT</takhin.version>
    <takhin.program/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-kafka</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-junit</artifactId>
      <version>${takhin.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <takhin.program>${takhin.program}</takhin.program>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <!-- Inside takhin's clone, the tests run its program instead of the artifact. An application needs neither this nor the system property. -->
  <profiles>
    <profile>
      <id>clone</id>
      <activation>
        <file>
          <exists>${basedir}/../../testkit/junit</exists>
        </file>
      </activation>
      <properties>
        <takhin.program>${project.basedir}/../../takhin</takhin.program>
      </properties>
    </profile>
  </profiles>
</project>
