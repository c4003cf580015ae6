package dev.hone.config.io;

import module java.base;

/** Folders for users' texts, which other accounts of the machine cannot open. */
public final class PrivateFolders {
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("------rwx");

    private PrivateFolders() {}

    /**
     * Creates a folder that only its owner can open. An existing folder that everyone can open is closed too. One that
     * is shared with only a group stays so. On Windows, the folder inherits the rights of its parent.
     */
    public static void create(Path folder) {
        boolean isNew = !Files.isDirectory(folder);
        AtomicFiles.createFolder(folder);
        try {
            if (isNew || !Collections.disjoint(Files.getPosixFilePermissions(folder), OTHERS)) {
                Files.setPosixFilePermissions(folder, OWNER);
            }
        } catch (UnsupportedOperationException | IOException fixed) {
            // The rights are those of a mount, such as a bucket or a container's volume, or of another owner.
        }
    }
}
