# shellcheck shell=sh
# Builds a clone if a source has changed, with the libraries for this machine's GPU. The script hone sources this file.
#
# reads  ROOT (the clone), STATE (a folder for results), JDK, and the function say
# sets   classes (the class path); HONE_CUDA_LIBS if it finds the user's CUDA libraries

LIBRARIES_MB=320
LARGE="org/bytedeco org/duckdb ai/djl" # groups in a Maven repository
TRIES=5
DRIVER_NEEDED=580
CAPABILITY_NEEDED=75 # 7.5
GPU_MB=460 # libtorch for GPUs
CUDA_MB=1700 # the CUDA libraries as Maven artifacts
CUDA_LIBRARIES=$ROOT/core/tensor/src/main/resources/dev/hone/tensor/cuda-libraries.txt
CLASSPATH_FILE=$STATE/classpath
START_FILE=$STATE/start
LOCK=$STATE/build.lock
LOCK_SILENCE=120 # seconds; NFS can show an old file for a minute

# Whether the machine has an NVIDIA GPU and a driver that are new enough. If not, Hone itself names the cause.
has_driver() {
    case ${CUDA_VISIBLE_DEVICES-all} in '' | -1) return 1 ;; esac
    command -v nvidia-smi >/dev/null && [ "$(uname -sm)" = 'Linux x86_64' ] || return 1
    driver=$(nvidia-smi --query-gpu=driver_version --format=csv,noheader 2>/dev/null | sed -n '1s/^\([0-9]*\)\..*/\1/p')
    [ "${driver:-0}" -ge "$DRIVER_NEEDED" ] || return 1
    nvidia-smi --query-gpu=compute_cap --format=csv,noheader 2>/dev/null | awk -F. -v needed="$CAPABILITY_NEEDED" '
        /^[0-9]+\.[0-9]/ && 10 * $1 + $2 < needed { old++ } END { exit NR > 0 && old == NR }'
}

# holds FOLDER LIBRARY: whether a toolkit, a Python environment or its folder nvidia has a library.
holds() {
    for file in "$1/$2" "$1/lib/$2" "$1/lib64/$2" "$1/targets/x86_64-linux/lib/$2" "$1/extras/CUPTI/lib64/$2"; do
        if [ -f "$file" ]; then return 0; fi
    done
    for wheels in "$1" "$1/nvidia" "$1"/lib/python*/site-packages/nvidia; do
        for wheel in cu13 cudnn nccl cuda_runtime; do
            if [ -f "$wheels/$wheel/lib/$2" ]; then return 0; fi
        done
    done
    return 1
}

# Sets CUDA_FOLDERS to the folders that hold the user's CUDA libraries, and MISSING to the packages of the others.
# The folders of the last start count too, so that a virtual environment need not stay active.
find_cuda() {
    roots=${HONE_CUDA_LIBS-}:${LD_LIBRARY_PATH-}:${VIRTUAL_ENV-}:${CONDA_PREFIX-}:${CUDA_HOME-}:${CUDA_PATH-}
    roots=$roots:$(cat "$STATE/cuda-folders" 2>/dev/null || true)
    for folder in /usr/local/cuda* /usr/lib/x86_64-linux-gnu /usr/lib64; do roots=$roots:$folder; done
    CUDA_FOLDERS=
    MISSING=
    for library in $(grep -v '^#' "$CUDA_LIBRARIES"); do
        rest=$roots:
        while [ -n "$rest" ]; do
            folder=${rest%%:*}
            rest=${rest#*:}
            [ -n "$folder" ] && holds "$folder" "${library%:*}" || continue
            # some libraries of CUDA 12 have the same names
            if holds "$folder" libcudart.so.13 ||
                ! { holds "$folder" libcudart.so.12 || holds "$folder" libcudart.so.11.0; }; then
                case :$CUDA_FOLDERS: in *:"$folder":*) ;; *) CUDA_FOLDERS=${CUDA_FOLDERS:+$CUDA_FOLDERS:}$folder ;; esac
                continue 2
            fi
        done
        case "$MISSING " in *" ${library#*:} "*) ;; *) MISSING="$MISSING ${library#*:}" ;; esac
    done
}

# The Maven profile of the last build: cuda with the CUDA libraries, gpu without them, nothing for the CPU.
kept_profile() {
    case $(cat "$CLASSPATH_FILE" 2>/dev/null || true) in
        *cuda-redist*) printf cuda ;;
        *-gpu.jar*) printf gpu ;;
    esac
}

# Sets PROFILE to the profile that this machine needs. A build for GPUs stays, because it also runs without one.
choose_profile() {
    PROFILE=$(kept_profile)
    case $BUILD_OPTS in *-P*cuda* | *-P*gpu*) PROFILE= && return ;; esac
    if [ "$PROFILE" = cuda ] || { [ -z "$PROFILE" ] && ! has_driver; }; then return; fi
    find_cuda
    if [ -z "$MISSING" ]; then
        PROFILE=gpu
        export HONE_CUDA_LIBS="$roots"
        { mkdir -p "$STATE" && printf '%s' "$CUDA_FOLDERS" >"$STATE/cuda-folders.$$" &&
            mv -f "$STATE/cuda-folders.$$" "$STATE/cuda-folders"; } 2>/dev/null || true
    elif has_driver; then
        PROFILE=cuda
    fi
}

# Says what a first build for a GPU fetches.
announce_gpu() {
    [ -n "$PROFILE" ] && [ "$PROFILE" != "$(kept_profile)" ] || return 0
    LIBRARIES_MB=$((LIBRARIES_MB + GPU_MB))
    if [ "$PROFILE" = gpu ]; then
        say "found an NVIDIA GPU, and the CUDA libraries in $CUDA_FOLDERS: adding libtorch for GPUs, about $GPU_MB MB."
    else
        LIBRARIES_MB=$((LIBRARIES_MB + CUDA_MB))
        say "found an NVIDIA GPU: adding libtorch for GPUs and the CUDA libraries, about $((GPU_MB + CUDA_MB)) MB."
        say "To use libraries of your own instead, activate a virtual environment with: pip install$MISSING"
    fi
}

kept_opts() { cat "$ROOT/cli/target/build-options" 2>/dev/null || true; }

# Whether there is a build, all its jars are still there, and no source is newer.
built() {
    [ -s "$CLASSPATH_FILE" ] && [ "$BUILD_OPTS" = "$(kept_opts)" ] || return 1
    [ -z "$PROFILE" ] || [ "$PROFILE" = "$(kept_profile)" ] || return 1
    IFS=:
    for jar in $(cat "$CLASSPATH_FILE"); do
        [ -e "$jar" ] || { unset IFS; return 1; }
    done
    unset IFS
    # the class path of a copied clone names the original
    if grep -q /config/target/classes "$CLASSPATH_FILE" &&
        ! grep -qF "$ROOT/core/config/target/classes" "$CLASSPATH_FILE"; then
        return 1
    fi
    set -- "$ROOT/pom.xml"
    for module in "$ROOT"/core/* "$ROOT"/training/* "$ROOT/packaging/natives" "$ROOT/serve" "$ROOT/cli"; do
        set -- "$@" "$module/pom.xml" "$module/src/main"
    done
    newer=$(find "$@" -type f -newer "$CLASSPATH_FILE" 2>/dev/null | head -n 1)
    [ -z "$newer" ]
}

# The Maven on the PATH if it is new enough, else the wrapper.
maven() {
    version=$(JAVA_HOME=$JDK mvn --version 2>/dev/null | sed -n 's/^[^A]*Apache Maven \([0-9]*\)\.\([0-9]*\)\.\([0-9]*\).*/\1 \2 \3/p' | head -n 1)
    # shellcheck disable=SC2086
    set -- ${version:-0 0 0}
    if [ "$1" -gt 3 ] || { [ "$1" -eq 3 ] && [ "$2" -ge 10 ]; }; then
        printf 'mvn'
    else
        printf './mvnw'
    fi
}

# Maven's local repository, as far as a script can tell. Progress messages and resumed downloads need it.
repository() {
    # shellcheck disable=SC2086
    named=$(printf '%s\n' ${MAVEN_OPTS-} $BUILD_OPTS | sed -n 's/^-Dmaven\.repo\.local=//p' | tail -n 1)
    settings=${HOME-/nowhere}/.m2/settings.xml
    if [ -z "$named" ] && [ -r "$settings" ]; then
        named=$(sed -n 's:.*<localRepository>\(/[^$<]*\)</localRepository>.*:\1:p' "$settings" | tail -n 1)
    fi
    printf '%s' "${named:-${HOME-/nowhere}/.m2/repository}"
}

# Downloaded megabytes of the libraries with natives, including partial files. They are nearly the whole download.
fetched() {
    # shellcheck disable=SC2086
    (cd "$REPOSITORY" 2>/dev/null && du -sk $LARGE 2>/dev/null) | awk '{ all += $1 } END { printf "%d", all * 1.024 / 1000 }'
}

report_downloads() {
    reported=$1
    while sleep 2 && kill -0 $$ 2>/dev/null; do
        now=$(fetched)
        if [ "$now" -ge $((reported + 20)) ]; then
            reported=$now
            say "fetched $now of about $LIBRARIES_MB MB"
        fi
    done
}

# .mvn/maven.config hides the lines about modules and downloads, which this script reads.
run_maven() {
    # shellcheck disable=SC2086
    (cd "$ROOT" && JAVA_HOME=$JDK "$MAVEN" ${SETTINGS:+-gs "$SETTINGS"} -B -T1 -Dmaven.test.skip=true -P-checks \
        -Dorg.slf4j.simpleLogger.log.org.apache.maven.cli=info -Daether.connector.connectTimeout=20000 \
        -Daether.connector.requestTimeout=60000 ${in_clone:+"-Dmaven.repo.local=$REPOSITORY"} ${PROFILE:+"-P$PROFILE"} $BUILD_OPTS -pl cli -am process-test-classes 2>&1) | tee "$LOG" |
        sed -n 's/^\[INFO\] Building \(hone-[a-z]*\) .*\(\[[0-9/]*\]\)$/hone: building \1 \2/p' >&2
    [ -s "$CLASSPATH_FILE" ]
}

# Maven restarts an interrupted download. This resumes the large ones, if curl is installed and the repository needs no
# password. Otherwise Maven tries again.
resume_downloads() {
    command -v curl >/dev/null && sha1=$(command -v sha1sum || command -v shasum) || return 0
    awk '$2 == "Downloading" { open[$5] = 1 } $2 == "Downloaded" { delete open[$5] } END { for (each in open) print each }' \
        "$LOG" | while IFS= read -r address; do
        for group in $LARGE; do
            case $address in */"$group"/*.jar) ;; *) continue ;; esac
            place=$REPOSITORY/$group/${address##*/"$group"/}
            part=$ROOT/cli/target/parts/${address##*/}
            mkdir -p "${part%/*}" "${place%/*}"
            size=0
            until curl -fsSL --connect-timeout 20 --speed-time 60 --speed-limit 1 -C - -o "$part" "$address"; do
                had=$size
                size=$(cat "$part" 2>/dev/null | wc -c)
                [ "$size" -gt "$had" ] || continue 2
            done
            sum=$(curl -fsSL --connect-timeout 20 "$address.sha1" | head -c 40)
            case $("$sha1" "$part") in "$sum "*) mv "$part" "$place" ;; *) rm -f "$part" ;; esac
        done
    done
}

# Gives Maven the certificate authorities that Hone trusts. Maven splits its options at spaces, so the path is relative.
trust_authorities() {
    case ${MAVEN_OPTS-} in *javax.net.ssl.trustStore=*) return 1 ;; esac
    "$JDK/bin/java" "$ROOT/core/config/src/main/java/dev/hone/config/io/Authorities.java" "$STATE/authorities.jks" >&2 &&
        export MAVEN_OPTS="${MAVEN_OPTS-} -Djavax.net.ssl.trustStore=cli/target/authorities.jks"
}

# A failed or killed build leaves the class path of the last one.
restore_classpath() {
    if [ -f "$CLASSPATH_FILE.last" ]; then mv -f "$CLASSPATH_FILE.last" "$CLASSPATH_FILE"; fi
}

build() {
    REPOSITORY=$(repository)
    in_clone=
    if ! mkdir -p "$REPOSITORY" 2>/dev/null || ! [ -w "$REPOSITORY" ]; then
        say "$REPOSITORY cannot be written: what is fetched goes to $ROOT/.m2 instead"
        REPOSITORY=$ROOT/.m2/repository
        in_clone=yes
        export MAVEN_USER_HOME="$ROOT/.m2"
    fi
    announce_gpu
    there=$(fetched)
    if [ -d "$ROOT/cli/target/classes" ]; then
        say "building again, since something changed …"
    elif [ "$there" -lt $((LIBRARIES_MB / 2)) ]; then
        say "the first start fetches about $LIBRARIES_MB MB of libraries into $REPOSITORY, and compiles: once, for some minutes …"
    else
        say "the first start compiles: once, for about a minute …"
    fi
    # shellcheck source=packaging/launcher/proxy.sh
    . "$ROOT/packaging/launcher/proxy.sh"
    read_proxies
    if [ -f "$CLASSPATH_FILE" ]; then mv -f "$CLASSPATH_FILE" "$CLASSPATH_FILE.last"; fi
    LOG=$ROOT/cli/target/build.log
    MAVEN=$(maven)
    SETTINGS=
    if [ "$MAVEN" = mvn ] && [ -n "${https_proxy-}${http_proxy-}" ]; then # the wrapper does this itself
        SETTINGS=$(proxy_settings "$ROOT" "$(JAVA_HOME=$JDK mvn --version 2>/dev/null | sed -n 's/^Maven home: //p')" "$BUILD_OPTS")
    fi
    report_downloads "$there" >/dev/null &
    reporter=$!
    tries=1
    until run_maven; do
        if grep -q 'PKIX path' "$LOG"; then
            trust_authorities || break
            continue
        fi
        grep -q '^\[ERROR\].*Could not transfer' "$LOG" || break
        [ "$tries" -lt "$TRIES" ] || break
        tries=$((tries + 1))
        say "a transfer broke off; going on, try $tries of $TRIES …"
        resume_downloads
    done
    { kill "$reporter" && wait "$reporter"; } 2>/dev/null || true # without wait, bash reports the signal
    if ! [ -s "$CLASSPATH_FILE" ]; then
        grep '^\[ERROR\]' "$LOG" | head -n 20 >&2 || tail -n 20 "$LOG" >&2
        restore_classpath
        if grep -q 'PKIX path' "$LOG"; then
            say "the repository's certificate is not trusted: set SSL_CERT_FILE to a PEM file with your company's authority."
        elif grep -q '^\[ERROR\].*Could not transfer' "$LOG"; then
            say "not everything could be fetched. Check the network and https_proxy, or name a proxy or mirror in ~/.m2/settings.xml;"
            say "then run the same command again: what is there is kept, and it goes on with the rest."
            [ -z "$PROFILE" ] || say "If only a login node has internet, build there: HONE_BUILD_OPTS=-P$PROFILE ./hone doctor"
        fi
        if [ "$PROFILE" = cuda ] && grep -q '^\[ERROR\].*cuda-redist' "$LOG"; then
            say "the CUDA libraries could not be fetched from Maven. Activate a virtual environment with:"
            say "pip install${MISSING:- the packages of docs/gpu.md}"
            say "or build for the CPU: CUDA_VISIBLE_DEVICES= ./hone …"
        fi
        say "the build failed; all of its output is in $LOG"
        exit 1
    fi
    rm -rf "$ROOT/cli/target/parts" "$CLASSPATH_FILE.last" "$START_FILE"
    printf '%s' "$BUILD_OPTS" >"$ROOT/cli/target/build-options"
}

# Packs Hone's classes into one jar, because the JVM's class archive cannot hold classes from folders.
pack() {
    rm -f "$START_FILE" "$STATE"/*.jsa # the JVM ignores the class archives of an older jar, but does not replace them
    set --
    libraries=
    IFS=:
    for entry in $ROOT/cli/target/classes $(cat "$CLASSPATH_FILE"); do
        if [ -d "$entry" ]; then set -- "$@" -C "$entry" .; else libraries=$libraries:$entry; fi
    done
    unset IFS
    "$JDK/bin/jar" -c -0 -f "$ROOT/cli/target/hone.jar" "$@" &&
        printf '%s' "$ROOT/cli/target/hone.jar$libraries" >"$START_FILE"
}

packed() { [ -s "$START_FILE" ] && ! [ "$CLASSPATH_FILE" -nt "$START_FILE" ]; }

# The lock's owner: its host, its process, and a number that grows while it lives.
lock_owner() { cat "$LOCK/owner" 2>/dev/null || true; }

has_ended() { # OWNER
    process=${1#"$host "}
    [ "$process" != "$1" ] && ! kill -0 "${process% *}" 2>/dev/null
}

# Lets one process of all hosts build. It uses mkdir, because shared disks often have no locks.
lock() {
    host=$(uname -n):${USER-}:$(readlink /proc/self/ns/pid 2>/dev/null || true)
    seen= silence=0 announced=
    until mkdir "$LOCK" 2>/dev/null; do
        owner=$(lock_owner)
        if [ "$owner" = "$seen" ]; then silence=$((silence + 1)); else seen=$owner silence=0; fi
        if ! [ -d "$LOCK" ] && [ "$silence" -ge 5 ]; then
            say "$LOCK cannot be created: free some space on that disk."
            exit 2
        fi
        if [ "$silence" -ge "$LOCK_SILENCE" ] || has_ended "$owner"; then # one of the waiting processes takes over
            if mkdir "$LOCK/after $owner" 2>/dev/null && [ "$(lock_owner)" = "$owner" ]; then break; fi
        fi
        [ -n "$announced" ] || say "waiting for another process that builds this clone ($LOCK) …"
        announced=yes
        sleep 1
    done
    echo "$host $$ 0" >"$LOCK/owner"
    (
        beat=0
        while sleep 2 && kill -0 $$; do beat=$((beat + 1)) && echo "$host $$ $beat" >"$LOCK/owner"; done
    ) >/dev/null 2>&1 &
    heartbeat=$!
    trap unlock EXIT
}

unlock() {
    trap - EXIT
    { kill -9 "$heartbeat" && wait "$heartbeat"; } 2>/dev/null || true
    mv "$LOCK" "$LOCK.$$" 2>/dev/null || rm -rf "$LOCK" # NFS cannot delete a folder while a process reads in it
    rm -rf "$LOCK.$$" 2>/dev/null || true
}

# Whether the last build has the options and the profile that this start needs.
is_current() {
    BUILD_OPTS=${HONE_BUILD_OPTS-$(kept_opts)}
    choose_profile
    built
}

if ! mkdir -p "$STATE" 2>/dev/null || ! [ -w "$STATE" ]; then
    if ! is_current; then
        say "$ROOT has to be built and cannot be written: run this once as its owner, or clone it to a folder of your own."
        exit 2
    fi
elif ! is_current || ! packed || [ -d "$LOCK" ]; then
    lock
    restore_classpath
    is_current || build
    packed || pack 2>/dev/null || true
    unlock
fi
classes=$(cat "$START_FILE" 2>/dev/null) || classes="$STATE/classes:$(cat "$CLASSPATH_FILE")"
