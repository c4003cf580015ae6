# shellcheck shell=sh
# Passes https_proxy, http_proxy and no_proxy to curl, wget and Maven. jdk.sh, build.sh and mvnw source this file.
# A password stays in the environment: it is in no file, message or command line.

percent_decoded() {
    proxy_rest=$1
    while [ -n "$proxy_rest" ]; do
        case $proxy_rest in
            %[0-9A-Fa-f][0-9A-Fa-f]*)
                proxy_code=${proxy_rest%"${proxy_rest#???}"}
                printf %b "\\0$(printf %o "0x${proxy_code#?}")"
                proxy_rest=${proxy_rest#???}
                ;;
            *)
                printf %s "${proxy_rest%"${proxy_rest#?}"}"
                proxy_rest=${proxy_rest#?}
                ;;
        esac
    done
}

percent_encoded() { printf '%s\n' "$1" | sed 's,%,%25,g; s,@,%40,g; s,:,%3A,g; s,/,%2F,g; s,#,%23,g; s,?,%3F,g; s,;,%3B,g; s, ,%20,g'; }

# read_proxy http|https HTTP|HTTPS ADDRESS: exports the address in a form that curl and wget both read, because they
# print one that they cannot read. For an HTTP proxy, it also exports the parts, such as HONE_HTTPS_PROXY_HOST.
read_proxy() {
    unset "$1_proxy" "$2_PROXY" "HONE_$2_PROXY_HOST"
    [ -n "$3" ] || return 0
    case $3 in *://*) proxy_scheme=${3%%://*} ;; *) proxy_scheme=http ;; esac
    proxy_server=${3#*://}
    proxy_user='' proxy_password='' proxy_login=''
    case $proxy_server in
        *@*)
            proxy_login=${proxy_server%@*}
            proxy_user=$(percent_decoded "${proxy_login%%:*}")
            case $proxy_login in *:*) proxy_password=$(percent_decoded "${proxy_login#*:}") ;; esac
            proxy_login=$(percent_encoded "$proxy_user"):$(percent_encoded "$proxy_password")@
            ;;
    esac
    proxy_server=${proxy_server##*@}
    proxy_server=${proxy_server%/}
    case $proxy_scheme/${proxy_server##*]} in *:*) ;; http/* | HTTP/*) proxy_server=$proxy_server:80 ;; esac
    case ${proxy_server##*]} in *:*) proxy_port=${proxy_server##*:} ;; *) proxy_port=0 ;; esac
    if ! printf '%s\n' "$proxy_scheme://$proxy_server" |
        grep -Eqi '^(https?|socks4a?|socks5h?)://([a-z0-9_.-]+|\[[0-9a-f:.]+\])(:[0-9]{1,5})?$' ||
        [ "$proxy_port" -gt 65535 ]; then
        echo "hone: $1_proxy is not the address of a proxy: set it to http://HOST:PORT or http://USER:PASSWORD@HOST:PORT." >&2
        exit 2
    fi
    export "$1_proxy=$proxy_scheme://$proxy_login$proxy_server"
    case $proxy_scheme in http | HTTP) ;; *) return 0 ;; esac
    export "HONE_$2_PROXY_HOST=${proxy_server%:*}" "HONE_$2_PROXY_PORT=$proxy_port" \
        "HONE_$2_PROXY_USER=$proxy_user" "HONE_$2_PROXY_PASSWORD=$proxy_password"
}

# Exports the variables in lower case, and no_proxy in Java's notation as HONE_NO_PROXY.
read_proxies() {
    [ -n "${https_proxy-}${HTTPS_PROXY-}${http_proxy-}${HTTP_PROXY-}" ] || return 0
    proxy_exceptions=$(printf '%s\n' ",${no_proxy:-${NO_PROXY-}}," | sed -E 's/[, ]+/,/g; s/,\*?\./,/g')
    case $proxy_exceptions in *,\*,*) unset https_proxy HTTPS_PROXY http_proxy HTTP_PROXY ;; esac # wget knows no star
    read_proxy https HTTPS "${https_proxy:-${HTTPS_PROXY-}}"
    read_proxy http HTTP "${http_proxy:-${HTTP_PROXY-}}"
    case ${no_proxy+set}${NO_PROXY+set}:${HONE_HTTPS_PROXY_HOST:-${HONE_HTTP_PROXY_HOST-}} in
        set*:localhost | set*:127.* | set*:'[::1]') ;;
        *) proxy_exceptions=${proxy_exceptions}localhost,127.0.0.1,::1 ;;
    esac
    no_proxy=${proxy_exceptions#,}
    no_proxy=${no_proxy%,}
    HONE_NO_PROXY=$(printf '%s\n' "$no_proxy" | awk -F , '{
        for (i = 1; i <= NF; i++) {
            if ($i ~ /^[^:]*:[0-9]+$/) sub(/:.*/, "", $i)
            if ($i ~ /^[a-zA-Z0-9_.:*-]+$/) printf "%s|*.%s|", $i, $i
            else if ($i ~ /^[0-9.]+\/[0-9]+$/ && split($i, part, "[./]") == 5 && part[5] <= 32) {
                last = int((part[5] - 1) / 8) + 1 # a network gets a pattern for each value of this byte
                values = 2 ^ (8 * last - part[5])
                for (value = 0; value < values; value++) {
                    for (byte = 1; byte < last; byte++) printf "%s.", part[byte]
                    printf "%d%s|", part[last] - part[last] % values + value, (last < 4 ? ".*" : "")
                }
            }
        }
    }')
    export no_proxy HONE_NO_PROXY
}

# has_element FILE PATTERN: whether an XML file matches outside of its comments.
has_element() {
    [ -r "$1" ] && awk -v pattern="$2" '{ text = text $0 } END {
        count = split("-->" text, parts, "<!--")
        for (i = 1; i <= count; i++) plain = plain substr(parts[i], index(parts[i], "-->"))
        exit plain !~ pattern
    }' "$1"
}

# proxy_settings CLONE MAVEN_HOME OPTIONS: prints the name of a file for Maven's option -gs. It prints nothing if Maven
# has a proxy already, or has global settings that this file would hide.
proxy_settings() {
    [ -n "${HONE_HTTPS_PROXY_HOST-}${HONE_HTTP_PROXY_HOST-}" ] || return 0
    case " $3 ${MAVEN_ARGS-} ${MAVEN_OPTS-}" in *' -gs'* | *' --global-settings'* | *.proxyHost=*) return 0 ;; esac
    if has_element "${HOME-/nowhere}/.m2/settings.xml" '<proxy>' || has_element "$2/conf/settings.xml" \
        '<(proxy|server|profile|localRepository|offline|pluginGroup)>|<mirrorOf>([^e]|external:[*])'; then
        return 0
    fi
    proxy_https=${HONE_HTTPS_PROXY_HOST:+$HONE_HTTPS_PROXY_PORT} proxy_http=${HONE_HTTP_PROXY_HOST:+$HONE_HTTP_PROXY_PORT}
    proxy_file=${MAVEN_USER_HOME:-$HOME/.m2}/hone/proxy-$proxy_https-$proxy_http.xml
    mkdir -p "${proxy_file%/*}" &&
        sed "s/@HTTPS@/$proxy_https/; s/@HTTP@/$proxy_http/; s,<port></port>,<active>false</active>," \
            "$1/packaging/launcher/proxy.xml" >"$proxy_file.$$" &&
        mv -f "$proxy_file.$$" "$proxy_file" && printf %s "$proxy_file"
}
