package dev.hone.config.io;

import module java.base;

/** Classifies addresses as public or private. */
final class PublicAddresses {
    /** IANA's special ranges, multicast, and the host agent of Azure. */
    private static final List<String> SPECIAL = List.of("0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8",
            "168.63.129.16/32", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24", "192.0.2.0/24", "192.168.0.0/16",
            "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "224.0.0.0/3", "2001::/23", "2001:db8::/32",
            "2002::/16");
    private static final String GLOBAL = "2000::/3";
    /** Networks without IPv4 get such addresses for IPv4 hosts. */
    private static final String TRANSLATED = "64:ff9b::/96";
    private static final Pattern PUBLIC_NAME = Pattern.compile(
            "(?i).+\\.(?!(?:localhost|local|localdomain|internal|intranet|corp|home|lan|svc|arpa)\\.?$)[a-z][a-z\\d-]+\\.?");

    private PublicAddresses() {}

    static boolean isPublic(InetAddress address) {
        if (Proxies.inNetwork(TRANSLATED, address)) {
            byte[] bytes = address.getAddress();
            return isPublic(InetAddress.ofLiteral(IntStream.range(bytes.length - 4, bytes.length)
                    .mapToObj(i -> String.valueOf(bytes[i] & 0xFF)).collect(Collectors.joining("."))));
        }
        return (address instanceof Inet4Address || Proxies.inNetwork(GLOBAL, address))
                && SPECIAL.stream().noneMatch(network -> Proxies.inNetwork(network, address));
    }

    /** Whether an address is public, and not one of this machine. */
    static boolean isOfOthers(InetAddress address) {
        try {
            return isPublic(address) && NetworkInterface.getByInetAddress(address) == null;
        } catch (SocketException unknown) {
            return false;
        }
    }

    /** Whether a name that only a proxy can resolve belongs to a public domain. */
    static boolean isPublicName(String host) { return PUBLIC_NAME.matcher(host).matches(); }
}
