package dev.hone.rollout.constraint;

import module java.base;

/** The formats of strings in JSON schemas, as regular expressions. Each one matches only valid values. */
final class StringFormats {
    private static final String TIME = "([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(\\.\\d{1,9})?"
            + "(Z|[+-]([01]\\d|2[0-3]):[0-5]\\d)";
    private static final String LEAP = "(\\d\\d(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)";
    private static final String DATE = "(?!0000)(\\d{4}-((0[1-9]|1[0-2])-(0[1-9]|1\\d|2[0-8])"
            + "|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)|" + LEAP + "-02-29)";
    /** As in RFC 3339, appendix A, each unit can only be followed by the next smaller one. N is a number. */
    private static final String DURATION = "P(NW|(NY(NM(ND)?)?|NM(ND)?|ND)(X)?|X)"
            .replace("X", "T(NH(NM(NS)?)?|NM(NS)?|NS)").replace("N", "\\d{1,6}");
    private static final String IPV4 = "((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)\\.){3}(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final String IPV6 = ("((H:){7}H|(H:){1,7}:|(H:){1,6}:H|(H:){1,5}(:H){1,2}|(H:){1,4}(:H){1,3}"
            + "|(H:){1,3}(:H){1,4}|(H:){1,2}(:H){1,5}|H:(:H){1,6}|:(:H){1,7}|::)").replace("H", "[0-9a-fA-F]{1,4}");
    private static final String IPV4_NETWORK = IPV4 + "/(3[0-2]|[12]?\\d)";
    private static final String IPV6_NETWORK = IPV6 + "/(12[0-8]|1[01]\\d|[1-9]?\\d)";
    private static final String LABEL = "[A-Za-z0-9]{1,20}(-[A-Za-z0-9]{1,12}){0,2}";
    private static final String HOST = "(" + LABEL + "\\.){0,4}[A-Za-z][A-Za-z0-9]{0,19}(-[A-Za-z0-9]{1,12}){0,2}";
    private static final String EMAIL = "[A-Za-z0-9_+-]{1,24}(\\.[A-Za-z0-9_+-]{1,18}){0,2}@(" + LABEL
            + "\\.){1,4}[A-Za-z]{2,16}";
    private static final String URI_PART = "([A-Za-z0-9._~!$&'()*+,;=:@/-]|%[0-9A-Fa-f]{2})*";
    private static final String URI_END = "(\\?" + URI_PART + ")?(#" + URI_PART + ")?";
    private static final String URI = "(https?|s?ftp|wss?|s3|ssh|git|redis|postgres(ql)?|mysql)://(" + HOST + "|" + IPV4
            + ")(:[1-9]\\d{0,3})?(/" + URI_PART + ")?" + URI_END;
    private static final String BASE64 = "([A-Za-z0-9+/]{4})*([A-Za-z0-9+/][AQgw]==|[A-Za-z0-9+/]{2}[AEIMQUYcgkosw048]=)?";
    private static final Map<String, String> PATTERNS = new TreeMap<>();

    static {
        add(DATE, "date");
        add(TIME, "time");
        add(DATE + "T" + TIME, "date-time");
        add(DURATION, "duration");
        add(EMAIL, "email", "idn-email");
        add(HOST, "hostname", "idn-hostname");
        add(IPV4, "ipv4");
        add(IPV6, "ipv6");
        add(IPV4 + "|" + IPV6, "ipvanyaddress");
        add(IPV4_NETWORK, "cidrv4", "ipv4interface");
        add(IPV6_NETWORK, "cidrv6", "ipv6interface");
        add(URI, "uri", "iri", "url");
        add(URI + "|/([A-Za-z0-9]" + URI_PART + ")?" + URI_END, "uri-reference", "iri-reference");
        add("(/([^/~]|~[01])*)*", "json-pointer");
        add(BASE64, "base64", "byte");
        add("[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}", "uuid");
        for (int version = 1; version <= 8; version++) {
            add("[0-9a-f]{8}-[0-9a-f]{4}-" + version + "[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}", "uuid" + version);
        }
        add("[\\s\\S]*", "password", "binary");
        add("[^\\x00-\\x1f]+", "path", "file-path", "directory-path");
    }

    private StringFormats() {}

    private static void add(String pattern, String... names) {
        for (String name : names) { PATTERNS.put(name, "^(" + pattern + ")$"); }
    }

    /** The expression of a format; empty if the format is unknown. */
    static Optional<String> pattern(String format) { return Optional.ofNullable(PATTERNS.get(format)); }

    static Set<String> names() { return Collections.unmodifiableSet(PATTERNS.keySet()); }
}
