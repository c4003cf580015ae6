@echo off
rem Starts Hone with the Java runtime of this archive. HONE_JAVA_OPTS has further JVM options.
rem HONE_CLASSPATH has further jars, such as plug-ins, separated by semicolons.
setlocal
set "CLASSES=%~dp0lib\*"
if defined HONE_CLASSPATH set "CLASSES=%CLASSES%;%HONE_CLASSPATH%"
"%~dp0runtime\bin\java" --add-modules=jdk.incubator.vector --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseSerialGC -Djava.awt.headless=true %HONE_JAVA_OPTS% -cp "%CLASSES%" dev.hone.cli.main.Main %*
