@echo off
rem Starts Hone with the Java runtime of this archive. HONE_JAVA_OPTS has further JVM options.
"%~dp0runtime\bin\java" --add-modules=jdk.incubator.vector --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseSerialGC -Djava.awt.headless=true %HONE_JAVA_OPTS% -cp "%~dp0lib\*" dev.hone.cli.main.Main %*
