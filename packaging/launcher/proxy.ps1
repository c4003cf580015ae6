# Passes https_proxy, http_proxy and no_proxy to downloads and Maven, as proxy.sh does. jdk.ps1 and mvnw.cmd source it.

function Read-Variable([string] $Name) {
    "$($Name, $Name.ToUpper() | ForEach-Object { [Environment]::GetEnvironmentVariable($_) } | Where-Object { $_ } |
        Select-Object -First 1)".Trim()
}

# The parts of the proxy for http or https, if its variable is set.
function Read-Proxy([string] $Scheme) {
    $address = Read-Variable "${Scheme}_proxy"
    if (-not $address) { return }
    if ($address -notmatch '^(?:http://|(?!\w+://))(?:([^:]*)(?::(.*))?@)?([\w.-]+|\[[\da-f:.]+\])(?::(\d{1,5}))?/?$') {
        throw "${Scheme}_proxy is not the address of a proxy: set it to http://HOST:PORT or http://USER:PASSWORD@HOST:PORT."
    }
    @{
        USER = [uri]::UnescapeDataString("$($Matches[1])"); PASSWORD = [uri]::UnescapeDataString("$($Matches[2])")
        HOST = $Matches[3]; PORT = $(if ($Matches[4]) { $Matches[4] } else { '80' })
    }
}

# Patterns of the hosts that need no proxy.
function Get-DirectHost($Proxy) {
    $entries = Read-Variable 'no_proxy'
    if (-not $entries -or $Proxy.HOST -notmatch '^(localhost$|127\.|\[::1\])') { 'localhost', '127.*' }
    foreach ($entry in $entries -split '[,\s]+' -replace '^\*?\.|:\d+$' -match '^[\w.*-]+$') { $entry, "*.$entry" }
}

# The proxy for a download: that of the variables, or else the system's. The default login is that of Windows.
function Get-WebProxy([uri] $Address) {
    $named = Read-Proxy $Address.Scheme
    if (Get-DirectHost $named | Where-Object { $Address.Host -like $_ }) { return }
    $proxy = if ($named) { New-Object Net.WebProxy "http://$($named.HOST):$($named.PORT)" } else { [Net.WebRequest]::DefaultWebProxy }
    if ($named.USER) {
        $proxy.Credentials = New-Object Net.NetworkCredential $named.USER, $named.PASSWORD
    } elseif ($proxy) {
        $proxy.Credentials = [Net.CredentialCache]::DefaultNetworkCredentials
    }
    $proxy
}

# Fills in proxy.xml, unless Maven has a proxy already. Returns its variables as NAME=VALUE, and last the file's name.
function Get-MavenVariable([string] $Template, [string] $UserHome) {
    $own = "$HOME/.m2/settings.xml"
    if ([IO.File]::Exists($own) -and [IO.File]::ReadAllText($own) -replace '(?s)<!--.*?-->' -match '<proxy>') { return }
    if (" $env:MAVEN_ARGS $env:MAVEN_OPTS" -match ' -gs| --global-settings|\.proxyHost=') { return }
    $settings = [IO.File]::ReadAllText($Template)
    $ports = ''
    foreach ($scheme in 'HTTP', 'HTTPS') {
        $proxy = if ((Read-Variable "${scheme}_proxy".ToLower()) -notmatch '^(socks\w*|https)://') { Read-Proxy $scheme.ToLower() }
        $settings = $settings.Replace("@$scheme@", "$($proxy.PORT)").Replace('<port></port>', '<active>false</active>')
        $ports = "-$($proxy.PORT)$ports"
        if (-not $proxy) { continue }
        $proxy.Keys | ForEach-Object { "HONE_${scheme}_PROXY_$_=$($proxy[$_])" }
        "HONE_NO_PROXY=$((Get-DirectHost $proxy) -join '|')"
    }
    if ($ports -eq '--') { return }
    $file = [IO.Path]::Combine([IO.Directory]::CreateDirectory("$UserHome/hone").FullName, "proxy$ports.xml")
    [IO.File]::WriteAllText($file, $settings)
    "__MVNW_SETTINGS__=$file"
}
