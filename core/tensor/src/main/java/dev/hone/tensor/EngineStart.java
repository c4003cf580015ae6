package dev.hone.tensor;

import module java.base;

/** Loads libtorch in the background, while the caller reads settings and a tokenizer. The first op waits for it. */
public final class EngineStart {
    private static final String BINDING = "org/bytedeco/pytorch/";
    private static final String CLASS = ".class";
    private static final AtomicBoolean BEGUN = new AtomicBoolean();

    private EngineStart() {}

    /** Returns at once. A failure is reported by the first use of the {@link Engine}. */
    public static void begin() {
        if (BEGUN.getAndSet(true)) { return; }
        CompletableFuture<Void> loaded = new CompletableFuture<>();
        Thread hook = Thread.ofPlatform().unstarted(loaded::join); // a process that exits while it loads a library can crash
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            return;
        }
        Thread.ofPlatform().name("hone-engine-start").start(() -> {
            try {
                linkFileFunctions();
                Engine.start();
            } catch (EngineException reportedLater) {
                // Engine.start throws it again
            } finally {
                loaded.complete(null);
                remove(hook);
            }
        });
        Thread.ofPlatform().name("hone-engine-classes").daemon().start(EngineStart::loadBinding);
    }

    /**
     * Java looks up each native function at its first call, and the system lets that wait while libtorch loads. After
     * these calls, other threads can read settings and vocabularies meanwhile.
     */
    private static void linkFileFunctions() {
        Path home = Path.of(System.getProperty("java.home"));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(home);
                InputStream in = Files.newInputStream(home.resolve("release"))) {
            files.forEach(Files::exists);
            in.readNBytes(in.available());
            Files.size(home.resolve("release/is no folder"));
        } catch (IOException expected) {
            // the text of an error needs a function too
        }
    }

    /**
     * Loads the classes of the binding while the system still loads libtorch. The binding's library asks for nearly all
     * of them afterwards, which would take as long again. This only saves time, so a failure does not matter.
     */
    private static void loadBinding() {
        try {
            URL binding = EngineStart.class.getResource("/" + BINDING + "Tensor" + CLASS);
            if (binding == null || !(binding.openConnection() instanceof JarURLConnection jar)) { return; }
            for (JarEntry entry : Collections.list(jar.getJarFile().entries())) {
                String name = entry.getName();
                if (name.startsWith(BINDING) && name.endsWith(CLASS) && name.indexOf('/', BINDING.length()) < 0) {
                    Class.forName(name.substring(0, name.length() - CLASS.length()).replace('/', '.'), false,
                            EngineStart.class.getClassLoader());
                }
            }
        } catch (IOException | ClassNotFoundException | LinkageError | RuntimeException ignored) {
            // the library loads the remaining classes itself
        }
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // the hook is running
        }
    }
}
