# Builds a clone on Windows if a source has changed. The script jdk.ps1 sources this file.
#
# reads   $Jdk and the function Write-Note
# writes  cli/target/start.jar, whose manifest has the class path, because a command line would be too long

$Root = [IO.Path]::GetFullPath("$PSScriptRoot/../..")
$State = "$Root/cli/target"

function Read-State([string] $Name) {
    if ([IO.File]::Exists("$State/$Name")) { [IO.File]::ReadAllText("$State/$Name").Trim() } else { '' }
}

function Get-ClassPath { @("$State/classes") + (Read-State 'classpath').Split([IO.Path]::PathSeparator) }

# Whether this folder has a build, all its jars are still there, and no source is newer.
function Test-Built {
    if (-not (Read-State 'classpath') -or $Options -ne (Read-State 'build-options')) { return $false }
    if ((Read-State 'clone') -ne $Root -or (Test-Path -LiteralPath (Get-ClassPath)) -contains $false) { return $false }
    $built = [IO.File]::GetLastWriteTimeUtc("$State/start.jar")
    if ([IO.File]::GetLastWriteTimeUtc("$State/classpath") -gt $built) { return $false }
    foreach ($module in @(Get-Subfolder "$Root/core", "$Root/training") + "$Root/serve", "$Root/cli", $Root) {
        $files = @("$module/pom.xml")
        if ([IO.Directory]::Exists("$module/src/main")) {
            $files += [IO.Directory]::GetFiles("$module/src/main", '*', [IO.SearchOption]::AllDirectories)
        }
        foreach ($file in $files) { if ([IO.File]::GetLastWriteTimeUtc($file) -gt $built) { return $false } }
    }
    return $true
}

function Invoke-Maven {
    $ErrorActionPreference = 'Continue' # otherwise a warning on standard error would end the build
    $env:JAVA_HOME = $Jdk
    Set-Location -LiteralPath $Root
    $words = -split ("-B -T1 -Dmaven.test.skip=true -P-checks -Dorg.slf4j.simpleLogger.log.org.apache.maven.cli=info " +
        "$Options -pl cli -am process-test-classes")
    & ./mvnw.cmd $words 2>&1 | ForEach-Object {
        $line = "$_"
        if ($line -match '^\[INFO\] Building (hone-\S+) .*(\[[\d/]+\])$') { Write-Note "building $($Matches[1]) $($Matches[2])" }
        if ($line -match '^\[INFO\] Downloaded .*/(\S+) \((\d\d+ MB)') { Write-Note "fetched $($Matches[1]), $($Matches[2])" }
        $line
    }
}

function Write-StartJar {
    $addresses = Get-ClassPath | ForEach-Object {
        $names = [IO.Path]::GetFullPath($_) -replace '^[\\/]' -split '[\\/]' | ForEach-Object { [uri]::EscapeDataString($_) }
        'file:///' + ($names -join '/').Replace('%3A', ':') + $(if ([IO.Directory]::Exists($_)) { '/' })
    }
    [IO.File]::WriteAllText("$State/start.mf", ("Class-Path: $addresses" -replace '.{70}(?=.)', "`$0`n ") + "`n")
    & "$Jdk/bin/jar.exe" -c -f "$State/start.jar" -m "$State/start.mf"
    if ($LASTEXITCODE -ne 0) { throw "$State/start.jar could not be written: end other runs of Hone, and try again." }
}

$Options = if ($env:HONE_BUILD_OPTS) { $env:HONE_BUILD_OPTS.Trim() } else { Read-State 'build-options' }
if (Test-Built) { return }
if ([IO.Directory]::Exists("$State/classes")) {
    Write-Note 'building again, since something changed ...'
} else {
    Write-Note "the first start fetches about 300 MB of libraries into Maven's repository, and compiles: once, for some minutes ..."
}
$null = [IO.Directory]::CreateDirectory($State)
[IO.File]::Delete("$State/classpath")
[string[]] $log = @(Invoke-Maven)
[IO.File]::WriteAllLines("$State/build.log", $log)
if (-not (Read-State 'classpath')) {
    $log -match '^\[ERROR\]' | Select-Object -First 20 | ForEach-Object { [Console]::Error.WriteLine($_) }
    if ($log -match '\[ERROR\].*Could not transfer') {
        Write-Note 'not everything could be fetched. Check the network and https_proxy, or name a proxy or mirror in .m2\settings.xml.'
    }
    throw "the build failed; all of its output is in $State/build.log"
}
Write-StartJar
[IO.File]::WriteAllText("$State/build-options", $Options)
[IO.File]::WriteAllText("$State/clone", $Root)
