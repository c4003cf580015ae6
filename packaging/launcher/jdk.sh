# shellcheck shell=sh
# Fetches the JDK of jdk.txt into the user's cache. The script hone sources this file in a subshell.
# Each start works in its own folder and renames the finished JDK, so the cache never holds half of one.
#
# reads  ROOT, PLATFORM, JDK_CACHE, JAVA_NEEDED, and the functions say, suits and other_ways

JDK_ROOM_MB=500 # the archive and its contents

# listed KEY COLUMN
listed() { awk -v key="$1" -v column="$2" '$1 == key { print $column }' "$ROOT/packaging/launcher/jdk.txt"; }

give_up() {
    for line in "$@"; do say "$line"; done
    other_ways
    exit 2
}

no_room() { give_up "$1 Free $JDK_ROOM_MB MB there, or set XDG_CACHE_HOME to another folder."; }

# transfer ADDRESS FILE: continues a file that exists.
transfer() {
    if command -v curl >/dev/null; then
        curl -fL --progress-bar --connect-timeout 20 --speed-time 60 --speed-limit 1 -C - -o "$2" "$1" && return
        [ $? -ne 23 ] || no_room "the download could not be written to $JDK_CACHE."
    elif command -v wget >/dev/null; then
        case "${https_proxy-} ${http_proxy-}" in # wget would print the password
            socks* | *' socks'*) give_up "wget cannot use a SOCKS proxy: install curl, or name an HTTP proxy." ;;
        esac
        wget -nv --show-progress --progress=bar:force --no-hsts -T 60 -t 1 -c -O "$2" "$1" && return
        [ $? -ne 3 ] || no_room "the download could not be written to $JDK_CACHE."
    else
        give_up "fetching $shown needs curl or wget: install one of them."
    fi
    return 1
}

# download ADDRESS FILE: tries again as long as the file grows.
download() {
    size=0
    : >"$2"
    until transfer "$1" "$2"; do
        had=$size
        size=$(($(wc -c <"$2")))
        [ "$size" -gt "$had" ] || give_up "could not fetch $shown" \
            "Check the network and https_proxy, or set HONE_JDK_MIRROR to the address of a folder with this file."
        say "the transfer broke off; going on …"
    done
}

# verify FILE SHA-256
verify() {
    sum=$({ sha256sum || shasum -a 256; } <"$1" 2>/dev/null) ||
        give_up "checking the download needs sha256sum or shasum: install one of them."
    [ "${sum%% *}" = "$(printf '%s\n' "$2" | sed y/ABCDEF/abcdef/)" ] ||
        give_up "$shown has the SHA-256 ${sum%% *}; expected $2. The file was deleted." \
            "Try again. If your mirror serves its own JDK on purpose, set HONE_JDK_SHA256 to its checksum."
}

# Prints the folder of the fetched JDK.
fetch_jdk() {
    address=$(listed "$PLATFORM" 3)
    [ -n "$address" ] || give_up "Hone cannot fetch a JDK for $PLATFORM."
    if [ -n "${HONE_JDK_MIRROR-}" ]; then address=${HONE_JDK_MIRROR%/}/${address##*/}; fi
    shown=$(printf '%s\n' "$address" | sed 's,//[^/]*@,//,') # without a password
    case ${HONE_JDK_DOWNLOAD:-true} in
        true | 1) ;;
        *) give_up "HONE_JDK_DOWNLOAD is $HONE_JDK_DOWNLOAD, so $shown is not fetched." ;;
    esac
    # shellcheck source=packaging/launcher/proxy.sh
    . "$ROOT/packaging/launcher/proxy.sh"
    read_proxies
    name=$(listed version 2)-$PLATFORM
    case $PLATFORM in mac-*) inside=/Contents/Home ;; *) inside= ;; esac
    home=$JDK_CACHE/$name$inside

    part=$({ mkdir -p "$JDK_CACHE" && mktemp -d "$JDK_CACHE/.part-XXXXXX"; } 2>/dev/null) ||
        give_up "$JDK_CACHE cannot be written: set XDG_CACHE_HOME to another folder."
    trap 'rm -rf "$part"' EXIT
    trap 'exit 130' HUP INT TERM
    find "$JDK_CACHE"/.part-* -prune -mtime +0 -exec rm -rf {} + 2>/dev/null # of starts that were killed
    if [ -e "$JDK_CACHE/$name" ] && ! suits "$home"; then mv "$JDK_CACHE/$name" "$part/damaged"; fi
    free=$(df -Pk "$part" 2>/dev/null | awk 'NR == 2 && $5 ~ /%$/ { print int($4 / 1024) }')
    [ "${free:-$JDK_ROOM_MB}" -ge "$JDK_ROOM_MB" ] || no_room "$JDK_CACHE has only $free MB free for a JDK."

    say "fetching $shown"
    say "into $JDK_CACHE: once, about 140 MB. HONE_JDK_DOWNLOAD=false forbids this."
    download "$address" "$part/archive" >&2
    verify "$part/archive" "${HONE_JDK_SHA256:-$(listed "$PLATFORM" 2)}"
    { mkdir "$part/$name" && tar -xzof "$part/archive" -C "$part/$name" --strip-components 1; } ||
        no_room "${address##*/} could not be unpacked in $JDK_CACHE."
    suits "$part/$name$inside" || give_up "$shown has no JDK $JAVA_NEEDED for $PLATFORM that may run in $JDK_CACHE."
    words=$("$part/$name$inside/bin/java" -version 2>&1) || give_up "the fetched JDK does not start here: $words"
    # This fails if another start was faster.
    words=$(mv -f "$part/$name" "$JDK_CACHE/" 2>&1) || suits "$home" || give_up "$words"
    printf '%s' "$home"
}
