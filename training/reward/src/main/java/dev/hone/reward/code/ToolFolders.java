package dev.hone.reward.code;

import module java.base;

/**
 * Finds the files that compilers and interpreters need. Of an installation it takes only the usual subfolders, because
 * its parent can be the home folder, a project, or {@code ~/.cargo} with the user's token.
 */
final class ToolFolders {
    /** Environment variable with further readable paths. */
    static final String MORE = "HONE_SANDBOX_READ";

    private static final List<String> INSTALLATIONS = List.of("/", "/usr", "/usr/local");
    /** The subfolders of an installation, also of virtual environments, conda, JDKs and Homebrew. */
    private static final List<String> PARTS = List.of("bin", "sbin", "lib", "lib32", "lib64", "libexec", "include",
            "share", "pyvenv.cfg", "x86_64-conda-linux-gnu", "ssl/openssl.cnf", "conf", "Cellar");
    /** The rest of /etc and /proc has secrets and the command lines of other processes. */
    private static final List<String> SYSTEM = List.of("/nix/store", "/dev/zero", "/dev/random", "/dev/urandom",
            "/proc/cpuinfo", "/proc/meminfo", "/proc/stat", "/sys/devices/system/cpu", "/etc/ssl/openssl.cnf",
            "/etc/pki/tls/openssl.cnf");
    private static final String SETTINGS = "{ld.so.*,localtime,timezone,passwd,group,nsswitch.conf,mime.types,"
            + "crypto-policies,python*,java*,perl,php,R}";
    /** Folders of version managers, by the variable that moves them. */
    private static final Map<String, String> MANAGERS = Map.of("PYENV_ROOT", ".pyenv", "RBENV_ROOT", ".rbenv",
            "NODENV_ROOT", ".nodenv", "RUSTUP_HOME", ".rustup", "ASDF_DATA_DIR", ".asdf", "VOLTA_HOME", ".volta",
            "MISE_DATA_DIR", ".local/share/mise");
    /** The variables that tell tools where their files are. */
    static final Set<String> VARIABLES = MANAGERS.keySet();
    /** Compilers start these. */
    private static final List<String> HELPERS = List.of("cc", "c++", "as", "ld");
    private static final Pattern ABSOLUTE = Pattern.compile("(?<![\\w$}./)])/[\\w.+@/-]+");
    private static final int LONGEST_SCRIPT = 16_384;

    private final Map<String, String> environment;
    private final Path home;
    private final Set<Path> found = new LinkedHashSet<>();
    private final Set<Path> visited = new HashSet<>();

    private ToolFolders(Map<String, String> environment) {
        this.environment = environment;
        this.home = real(Path.of(environment.getOrDefault("HOME", System.getProperty("user.home"))));
    }

    /**
     * The readable files and folders.
     *
     * @param commands the user's or the language's commands; the files that they name are readable
     * @param paths further files and folders
     */
    static List<Path> of(String commands, List<Path> paths, Map<String, String> environment) {
        ToolFolders folders = new ToolFolders(environment);
        folders.addSystem();
        folders.addUsersTools();
        Stream.concat(HELPERS.stream(), Arrays.stream(commands.split("[\\s\"';&|()]+")))
                .filter(word -> !word.contains("/")).flatMap(word -> folders.find(word).stream())
                .forEach(folders::addTool);
        Stream.concat(Language.split(commands).stream().filter(word -> word.startsWith("/")).map(Path::of),
                absolutePaths(commands.replaceAll("(?<=\\s)-[IL](?=/)", ""))).forEach(folders::addNamed);
        // each path is a rule that costs time at every start
        List<Path> all = Stream.of(folders.found, paths, list(environment, MORE)).flatMap(Collection::stream)
                .filter(Files::exists).map(ToolFolders::real).distinct().toList();
        return all.stream()
                .filter(path -> all.stream().noneMatch(other -> !other.equals(path) && path.startsWith(other)))
                .toList();
    }

    /** Searches an executable file on the path. */
    static Optional<Path> find(String name, Map<String, String> environment) {
        return list(environment, "PATH").stream().map(folder -> folder.resolve(name)).filter(ToolFolders::isTool)
                .findFirst();
    }

    private Optional<Path> find(String name) { return find(name, environment); }

    private static List<Path> list(Map<String, String> environment, String variable) {
        return Arrays.stream(environment.getOrDefault(variable, "").split(File.pathSeparator))
                .filter(entry -> !entry.isEmpty()).map(Path::of).toList();
    }

    private static boolean isTool(Path file) { return Files.isRegularFile(file) && Files.isExecutable(file); }

    private static Stream<Path> absolutePaths(String text) {
        return ABSOLUTE.matcher(text).results().map(MatchResult::group).map(Path::of);
    }

    private void addSystem() {
        INSTALLATIONS.forEach(folder -> PARTS.forEach(part -> found.add(Path.of(folder, part))));
        SYSTEM.forEach(path -> found.add(Path.of(path)));
        try (DirectoryStream<Path> settings = Files.newDirectoryStream(Path.of("/etc"), SETTINGS)) {
            settings.forEach(found::add);
        } catch (IOException noSettings) {
            // tools that need them fail their trial program
        }
    }

    private void addUsersTools() {
        MANAGERS.forEach((variable, folder) -> addManager(home.resolve(environment.getOrDefault(variable, folder))));
        Stream.of(".tool-versions", ".config/mise/config.toml", ".local/lib").map(home::resolve).forEach(this::add);
        list(environment, "PYTHONPATH").stream().filter(folder -> folder.toString().endsWith("-packages"))
                .forEach(this::add);
    }

    /** Its versions can be links to other installations, or virtual environments of them. */
    private void addManager(Path folder) {
        add(folder);
        Stream.of("versions", "toolchains").map(name -> folder.resolve(name).toFile().listFiles())
                .filter(Objects::nonNull).flatMap(Arrays::stream).map(version -> real(version.toPath()))
                .forEach(this::addInstallation);
    }

    private void addNamed(Path path) {
        if (isTool(path)) { addTool(path); }
        if (Stream.of("/dev", "/proc", System.getProperty("java.io.tmpdir")).map(Path::of)
                .noneMatch(path::equals)) {
            add(path);
        }
    }

    /** Adds an executable file with its installation, and the tools to which it links or which it starts. */
    private void addTool(Path tool) {
        if (!visited.add(tool)) { return; }
        add(tool);
        Path folder = real(Objects.requireNonNull(tool.toAbsolutePath().getParent()));
        Path installation = folder.getParent();
        if (installation != null && (folder.endsWith("bin") || folder.endsWith("sbin"))) {
            addInstallation(installation);
        }
        try {
            if (Files.isSymbolicLink(tool)) {
                addTool(folder.resolve(Files.readSymbolicLink(tool)));
            } else {
                addToolsIn(tool, "#!");
            }
        } catch (IOException unreadable) {
            // then the program cannot read it either
        }
    }

    private void addInstallation(Path folder) {
        if (home.startsWith(folder) || folder.equals(home.resolve(".local"))) { return; }
        PARTS.forEach(part -> add(folder.resolve(part)));
        if (Files.exists(folder.resolve("pkg/tool"))) { add(folder); } // Go compiles its library from the sources
        addToolsIn(folder.resolve("pyvenv.cfg"), "");
    }

    /** Adds the tools that a wrapper script or the settings of a virtual environment name. */
    private void addToolsIn(Path file, String start) {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(LONGEST_SCRIPT), StandardCharsets.ISO_8859_1);
            if (text.startsWith(start)) { absolutePaths(text).filter(ToolFolders::isTool).forEach(this::addTool); }
        } catch (IOException missing) {
            // it names no tools
        }
    }

    /** Never adds the home folder, or one above it. */
    private void add(Path path) {
        if (!home.startsWith(real(path))) { found.add(path); }
    }

    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            return path.toAbsolutePath();
        }
    }
}
