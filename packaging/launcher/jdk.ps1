# Prints the folder of a JDK on Windows. If there is none, it fetches that of jdk.txt, as jdk.sh does.
# hone.cmd and mvnw.cmd run it with Windows PowerShell 5.1. With -Build, build.ps1 then builds the clone.
param([switch] $Build)

$ErrorActionPreference = 'Stop'
$JavaNeeded = 25
$Platform = 'windows-x64' # also on arm64, because libtorch is for x64
$Cache = [IO.Path]::Combine($(if ($env:XDG_CACHE_HOME) { $env:XDG_CACHE_HOME } else { "$env:LOCALAPPDATA" }), 'hone', 'jdks')
$NoRoom = 'Free 500 MB there, or set XDG_CACHE_HOME to another folder.'
$Listed = [IO.File]::ReadAllLines("$PSScriptRoot/jdk.txt")
$Pinned = [IO.Path]::Combine($Cache, (-split ($Listed -like 'version *')[0])[1] + "-$Platform")
$MayFetch = "$env:HONE_JDK_DOWNLOAD" -in '', 'true', '1'
. "$PSScriptRoot/proxy.ps1"

function Write-Note([string] $Text) { [Console]::Error.WriteLine("hone: $Text") }

function Test-Jdk([string] $Folder) {
    foreach ($file in 'release', 'bin/java.exe', 'bin/javac.exe') {
        if (-not [IO.File]::Exists("$Folder/$file")) { return $false }
    }
    $release = [IO.File]::ReadAllText("$Folder/release")
    if ($release -match '(?m)^OS_ARCH="?(\w+)' -and $Matches[1] -notin 'x86_64', 'amd64') { return $false }
    return $release -match '(?m)^JAVA_VERSION="?(\d+)' -and [int] $Matches[1] -ge $JavaNeeded
}

function Get-Subfolder([string[]] $Parents) {
    Get-ChildItem -LiteralPath $Parents -ErrorAction Ignore | ForEach-Object { $_.FullName }
}

# Folders that may hold a JDK, the likelier first.
function Get-Candidate {
    $env:JAVA_HOME
    "$env:PATH".Split([IO.Path]::PathSeparator) -replace '[\\/]bin[\\/]?$'
    if ($env:HONE_JDK_FOLDERS) {
        $env:HONE_JDK_FOLDERS.Split(';')
    } else {
        Get-Subfolder ('Eclipse Adoptium', 'Java', 'Microsoft', 'Amazon Corretto', 'Zulu', 'BellSoft' |
            ForEach-Object { "$env:ProgramFiles/$_" })
        Get-Subfolder "$HOME/.jdks", "$HOME/.gradle/jdks", "$HOME/.jbang/cache/jdks"
    }
    $Pinned
    if (-not $MayFetch) { Get-Subfolder $Cache }
}

# Writes an address to a stream. If the stream has the first bytes already, it asks for the rest.
function Receive-Rest([uri] $Address, [IO.Stream] $Out) {
    $request = [Net.WebRequest]::Create($Address)
    if (-not $Address.IsFile) { $request.Proxy = Get-WebProxy $Address }
    if ($Address.UserInfo) {
        $request.Credentials = New-Object Net.NetworkCredential ([uri]::UnescapeDataString($Address.UserInfo) -split ':', 2)
    }
    if ($Out.Length -gt 0) { $request.AddRange($Out.Length) }
    $response = $request.GetResponse()
    try {
        if (-not $response.Headers['Content-Range']) { $Out.SetLength(0) }
        $size = $Out.Length + $response.ContentLength
        $body = $response.GetResponseStream()
        $buffer = New-Object byte[] 1MB
        $reported = $Out.Length
        while (($count = $body.Read($buffer, 0, $buffer.Length)) -gt 0) {
            try { $Out.Write($buffer, 0, $count) } catch { throw "$Cache cannot be written. $NoRoom" }
            if ($Out.Length -ge $reported + 20e6) {
                $reported = $Out.Length
                Write-Note "fetched $([int] ($reported / 1e6)) MB"
            }
        }
        if ($Out.Length -lt $size) { throw 'The transfer ended early.' }
    } finally {
        $response.Close()
    }
}

# Tries again as long as the file grows. Returns its SHA-256.
function Save-Archive([string] $Address, [string] $Shown, [string] $File) {
    $out = [IO.File]::Create($File)
    try {
        while ($true) {
            $had = $out.Length
            try {
                Receive-Rest $Address $out
                break
            } catch {
                if ($out.Length -le $had) {
                    throw "could not fetch ${Shown}: $($_.Exception.GetBaseException().Message)`n" +
                        'Check the network and https_proxy, or set HONE_JDK_MIRROR to the address of a folder with this file.'
                }
                Write-Note 'the transfer broke off; going on ...'
            }
        }
        $out.Position = 0
        return [BitConverter]::ToString([Security.Cryptography.SHA256]::Create().ComputeHash($out)).Replace('-', '').ToLower()
    } finally {
        $out.Dispose()
    }
}

function Install-Jdk {
    $null, $expected, $address = -split ($Listed -like "$Platform *")[0]
    if ($env:HONE_JDK_MIRROR) { $address = $env:HONE_JDK_MIRROR.TrimEnd('/') + '/' + $address.Split('/')[-1] }
    if ($env:HONE_JDK_SHA256) { $expected = $env:HONE_JDK_SHA256 }
    $shown = $address -replace '//[^/]*@', '//' # without a password
    if (-not $MayFetch) {
        throw "HONE_JDK_DOWNLOAD is $env:HONE_JDK_DOWNLOAD, so $shown is not fetched."
    }
    $part = [IO.Path]::Combine($Cache, '.part-' + [IO.Path]::GetRandomFileName())
    try { $null = [IO.Directory]::CreateDirectory($part) } catch { throw "$Cache cannot be written. $NoRoom" }
    try {
        Get-ChildItem -LiteralPath $Cache -Filter '.part-*' -Force | # of starts that were killed
            Where-Object { $_.LastWriteTime -lt (Get-Date).AddDays(-1) } | Remove-Item -Recurse -Force -ErrorAction Ignore
        if ([IO.Directory]::Exists($Pinned) -and -not (Test-Jdk $Pinned)) { [IO.Directory]::Move($Pinned, "$part/damaged") }
        Write-Note "fetching $shown"
        Write-Note "into ${Cache}: once, about 140 MB. HONE_JDK_DOWNLOAD=false forbids this."
        $sum = Save-Archive $address $shown "$part/archive"
        if ($sum -ne $expected) {
            throw "$shown has the SHA-256 $sum; expected $expected. The file was deleted.`n" +
                'Try again. If your mirror serves its own JDK on purpose, set HONE_JDK_SHA256 to its checksum.'
        }
        Add-Type -AssemblyName System.IO.Compression.FileSystem
        try {
            [IO.Compression.ZipFile]::ExtractToDirectory("$part/archive", "$part/files")
        } catch {
            throw "the JDK could not be unpacked in ${Cache}: $($_.Exception.GetBaseException().Message) $NoRoom"
        }
        $unpacked = Get-Subfolder "$part/files" | Where-Object { Test-Jdk $_ } | Select-Object -First 1
        if (-not $unpacked) { throw "$shown has no JDK $JavaNeeded for $Platform." }
        # Another start may be faster, and a virus scanner may hold the new files for a moment.
        for ($tries = 1; -not (Test-Jdk $Pinned); $tries++) {
            try { [IO.Directory]::Move($unpacked, $Pinned) } catch { if ($tries -ge 20) { throw } else { Start-Sleep 1 } }
        }
        return $Pinned
    } finally {
        Remove-Item -LiteralPath $part -Recurse -Force -ErrorAction Ignore
    }
}

function Find-Jdk {
    if ($env:HONE_JAVA_HOME) {
        if (Test-Jdk $env:HONE_JAVA_HOME) { return $env:HONE_JAVA_HOME }
        throw "HONE_JAVA_HOME is $env:HONE_JAVA_HOME; expected JDK $JavaNeeded or newer for x64. Unset it to have one looked for."
    }
    foreach ($folder in Get-Candidate) { if ($folder -and (Test-Jdk $folder)) { return $folder } }
    $older = Get-Subfolder $Cache | Where-Object { Test-Jdk $_ } | Select-Object -First 1
    if ($older) {
        try { return Install-Jdk } catch { Write-Note $_.Exception.Message }
        Write-Note "using the older JDK $older. HONE_JDK_DOWNLOAD=false skips the update."
        return $older
    }
    Write-Note "no JDK $JavaNeeded or newer found (looked at JAVA_HOME, the PATH, and where JDKs are usually installed)."
    return Install-Jdk
}

try {
    $Jdk = Find-Jdk
} catch {
    $_.Exception.Message.Split("`n") | ForEach-Object { Write-Note $_ }
    Write-Note "You can get a JDK from https://adoptium.net, or with: winget install EclipseAdoptium.Temurin.$JavaNeeded.JDK"
    Write-Note 'Then run this again, or name its folder: set HONE_JAVA_HOME=C:\path\to\jdk'
    exit 2
}
if ($Build) {
    try { . "$PSScriptRoot/build.ps1" } catch { Write-Note $_.Exception.Message; exit 1 }
}
[Console]::Out.Write($Jdk)
