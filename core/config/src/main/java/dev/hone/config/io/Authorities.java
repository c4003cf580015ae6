package dev.hone.config.io;

import module java.base;
import java.security.cert.X509Certificate;

/**
 * The certificate authorities that Hone trusts: those of Java, of the system, and of the variables that curl
 * and Python read. The launcher runs this file before the build, so it uses no other class of Hone.
 */
final class Authorities {
    private static final List<String> VARIABLES = List.of("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE",
            "SSL_CERT_DIR");
    /** Debian, Red Hat, SUSE, and Alpine or macOS. */
    private static final List<String> BUNDLES = List.of("/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem");
    private static final Pattern PEM = Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");
    private static final long MOST_BYTES = 1 << 24;

    private final Map<String, String> environment;
    private Optional<SSLContext> context = Optional.empty();

    Authorities(Map<String, String> environment) { this.environment = environment; }

    /** Writes all authorities to the named file, as a trust store for Maven. */
    public static void main(String[] args) throws IOException, GeneralSecurityException {
        try (OutputStream out = Files.newOutputStream(Path.of(args[0]))) {
            new Authorities(System.getenv()).store().store(out, "changeit".toCharArray());
        }
    }

    /** A program with its own default context or with a client certificate keeps Java's context. */
    synchronized SSLContext context() {
        try {
            SSLContext standard = SSLContext.getDefault();
            if (!standard.getProtocol().equals("Default") || System.getProperty("javax.net.ssl.keyStore") != null) {
                return standard;
            }
            if (context.isEmpty()) {
                TrustManagerFactory trust = trustFactory();
                trust.init(store());
                SSLContext extended = SSLContext.getInstance("TLS");
                extended.init(null, trust.getTrustManagers(), null);
                context = Optional.of(extended);
            }
            return context.get();
        } catch (IOException | GeneralSecurityException e) {
            throw new UncheckedIOException("Java's certificates cannot be read (" + e.getMessage()
                    + "): check the options -Djavax.net.ssl.*", new IOException(e));
        }
    }

    private static TrustManagerFactory trustFactory() throws NoSuchAlgorithmException {
        return TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    }

    private KeyStore store() throws IOException, GeneralSecurityException {
        TrustManagerFactory standard = trustFactory();
        standard.init((KeyStore) null);
        Set<X509Certificate> all = new HashSet<>();
        for (TrustManager manager : standard.getTrustManagers()) {
            if (manager instanceof X509TrustManager x509) { all.addAll(List.of(x509.getAcceptedIssuers())); }
        }
        boolean ownList = System.getProperty("javax.net.ssl.trustStore") != null; // it can leave some out on purpose
        Stream.concat(VARIABLES.stream().flatMap(this::files), BUNDLES.stream().filter(_ -> !ownList).map(File::new))
                .distinct().flatMap(Authorities::read).forEach(all::add);
        if (!ownList) { all.addAll(ofWindows()); }
        KeyStore store = KeyStore.getInstance("JKS"); // Java reads this format without a password
        store.load(null, null);
        for (X509Certificate each : all) { store.setCertificateEntry("authority-" + store.size(), each); }
        return store;
    }

    /** The roots that Windows trusts for this user, with those of the machine and of its company. */
    private static List<X509Certificate> ofWindows() {
        try {
            KeyStore roots = KeyStore.getInstance("Windows-ROOT");
            roots.load(null, null);
            List<X509Certificate> all = new ArrayList<>();
            for (String alias : Collections.list(roots.aliases())) {
                if (roots.getCertificate(alias) instanceof X509Certificate root) { all.add(root); }
            }
            return all;
        } catch (IOException | GeneralSecurityException otherSystem) {
            return List.of();
        }
    }

    private Stream<File> files(String variable) {
        return Stream.of(environment.getOrDefault(variable, "").split(File.pathSeparator))
                .filter(name -> !name.isEmpty()).map(File::new)
                .flatMap(file -> Stream.of(Objects.requireNonNullElse(file.listFiles(), new File[]{file})));
    }

    /** Reads PEM or DER. Comments, keys and damaged certificates do not hide the rest of a bundle. */
    private static Stream<X509Certificate> read(File file) {
        if (!file.isFile() || file.length() > MOST_BYTES) { return Stream.empty(); }
        try {
            String text = Files.readString(file.toPath(), StandardCharsets.ISO_8859_1);
            List<String> blocks = PEM.matcher(text).results().map(MatchResult::group).toList();
            return (blocks.isEmpty() ? Stream.of(text) : blocks.stream()).flatMap(Authorities::parse);
        } catch (IOException unreadable) {
            return Stream.empty();
        }
    }

    private static Stream<X509Certificate> parse(String encoded) {
        try {
            return Stream.of((X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(encoded.getBytes(StandardCharsets.ISO_8859_1))));
        } catch (GeneralSecurityException damaged) {
            return Stream.empty();
        }
    }

    /** How to add an authority. It names the variables that have added none. */
    String remedy() {
        return "set SSL_CERT_FILE to a PEM file with your company's authority" + VARIABLES.stream()
                .filter(name -> !environment.getOrDefault(name, "").isEmpty()
                        && files(name).flatMap(Authorities::read).findAny().isEmpty())
                .map(name -> "; " + name + " is " + environment.get(name) + ", which has no readable certificate")
                .collect(Collectors.joining());
    }
}
