<?xml version="1.0" encoding="UTF-8"?>
<!-- Maven only resolves the class path. bench/support/peer-drivers.ts compiles the driver into a temporary folder. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>electorate</groupId>
  <artifactId>sofajraft-driver</artifactId>
  <version>0</version>
  <dependencies>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <version>1.4.1</version>
    </dependency>
  </dependencies>
</project>
