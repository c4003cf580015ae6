#!/bin/sh
# Unpacks Java 17 and 25 for arm64, and QEMU 10, from Debian's packages into FOLDER. It installs nothing.
# FOLDER/java17 and FOLDER/java25 then start Java in emulation. QEMU_CPU names the processor (default: neoverse-n1).
#
#     testing/checks/arm64/setup.sh FOLDER
set -eu

mkdir -p "${1:?expected a folder}"
folder=$(cd "$1" && pwd)
[ ! -x "$folder/java25" ] || exit 0
# shellcheck disable=SC2016 # a field of apt
debian=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
: "${debian:?apt knows no mirror of Debian: run apt-get update}"
mkdir -p "$folder/apt/lists/partial" "$folder/apt/cache"
cd "$folder/apt"
key=signed-by=/usr/share/keyrings/debian-archive-keyring.gpg
cat >sources.list <<END
deb [arch=amd64,arm64 $key] $debian trixie main
deb [arch=arm64 $key] $debian bookworm main
END
: >status

private_apt() {
    apt-get -qq -o Dir::State="$PWD" -o Dir::State::status="$PWD/status" -o Dir::Cache="$PWD/cache" \
        -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=- -o APT::Architectures=amd64,arm64 "$@"
}

private_apt update
private_apt download qemu-user:amd64 openjdk-17-jre-headless:arm64 openjdk-25-jre-headless:arm64 libc6:arm64 \
    libstdc++6:arm64 libgcc-s1:arm64 libgomp1:arm64 zlib1g:arm64
dpkg-deb --fsys-tarfile qemu-user_*.deb | tar -x -C "$folder" --strip-components 3 ./usr/bin/qemu-aarch64
for package in ./*_arm64.deb; do dpkg-deb -x "$package" "$folder/root"; done
cd "$folder"
rm -rf apt
ln -sfn usr/lib root/lib
find root -type l -lname '/etc/*' | while IFS= read -r link; do ln -sfn "$folder/root$(readlink "$link")" "$link"; done
for version in 17 25; do
    cat >"java$version" <<END
#!/bin/sh
exec "$folder/qemu-aarch64" -cpu "\${QEMU_CPU:-neoverse-n1}" -L "$folder/root" \\
    "$folder/root/usr/lib/jvm/java-$version-openjdk-arm64/bin/java" "\$@"
END
    chmod +x "java$version"
done
