@echo off
rem Starts Hone on Windows. An unpacked archive has all it needs. A clone first gets a JDK and is built.
rem The script hone lists the variables. Here, semicolons separate the entries of HONE_CLASSPATH and HONE_JDK_FOLDERS.
setlocal
set "HONE_ROOT=%~dp0"
set "HONE_JDK=%HONE_ROOT%runtime"
if defined HONE_JAVA_HOME set "HONE_JDK=%HONE_JAVA_HOME%"
set "HONE_CLASSES=%HONE_ROOT%lib\*"
if exist "%HONE_ROOT%lib" goto start

set "HONE_JDK="
set "HONE_CLASSES=%HONE_ROOT%cli\target\start.jar"
rem Windows PowerShell cannot load the modules of PowerShell 7.
set "PSModulePath="
for /f "usebackq delims=" %%J in (`powershell -NoProfile -InputFormat None -ExecutionPolicy Bypass -File "%HONE_ROOT%packaging\launcher\jdk.ps1" -Build`) do set "HONE_JDK=%%J"
if not defined HONE_JDK exit /b 2

:start
if defined HONE_CLASSPATH set "HONE_CLASSES=%HONE_CLASSES%;%HONE_CLASSPATH%"
set "HONE_OPTIONS=--add-modules=jdk.incubator.vector --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseSerialGC -Djava.awt.headless=true"
if defined HONE_HEAP set "HONE_OPTIONS=%HONE_OPTIONS% -Xmx%HONE_HEAP%"
"%HONE_JDK%\bin\java.exe" %HONE_OPTIONS% %HONE_JAVA_OPTS% -cp "%HONE_CLASSES%" dev.hone.cli.main.Main %*
exit /b %ERRORLEVEL%
