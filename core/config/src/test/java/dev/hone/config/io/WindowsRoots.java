package dev.hone.config.io;

import module java.base;
import java.security.cert.Certificate;

/** A read-only key store with one authority, which loads without a file. */
final class WindowsRoots extends KeyStoreSpi {
    private final Certificate root;

    WindowsRoots(Certificate root) { this.root = root; }

    @Override public void engineLoad(InputStream stream, char[] password) {}

    @Override public Enumeration<String> engineAliases() { return Collections.enumeration(List.of("root")); }

    @Override public Certificate engineGetCertificate(String alias) { return root; }

    @Override public boolean engineContainsAlias(String alias) { return alias.equals("root"); }

    @Override public int engineSize() { return 1; }

    @Override public boolean engineIsKeyEntry(String alias) { return false; }

    @Override public boolean engineIsCertificateEntry(String alias) { return true; }

    @Override public String engineGetCertificateAlias(Certificate certificate) { return "root"; }

    @Override public Date engineGetCreationDate(String alias) { throw unused(); }

    @Override public Key engineGetKey(String alias, char[] password) { throw unused(); }

    @Override public Certificate[] engineGetCertificateChain(String alias) { throw unused(); }

    @Override
    public void engineSetKeyEntry(String alias, Key key, char[] password, Certificate[] chain) { throw unused(); }

    @Override public void engineSetKeyEntry(String alias, byte[] key, Certificate[] chain) { throw unused(); }

    @Override public void engineSetCertificateEntry(String alias, Certificate certificate) { throw unused(); }

    @Override public void engineDeleteEntry(String alias) { throw unused(); }

    @Override public void engineStore(OutputStream stream, char[] password) { throw unused(); }

    private static RuntimeException unused() { return new UnsupportedOperationException(); }
}
