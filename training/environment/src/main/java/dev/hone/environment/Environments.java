package dev.hone.environment;

import module java.base;

/** Finds environments by the names that settings use. */
public final class Environments {
    private static final String MCP = "mcp:";

    private Environments() {}

    /**
     * The environment with a name: an {@link EnvironmentPlugin}, a Java class, a {@code .java} file, the {@code ws://}
     * address of an OpenEnv server, {@code mcp:} with a command or an address for an MCP server, or {@code tools} for
     * the tools in the data.
     *
     * @throws IllegalArgumentException if it does not exist or has no tools
     */
    public static EnvironmentFactory named(String name) {
        if (name.equals("tools")) { return (task, seed) -> new ExpectedCalls(task); }
        if (name.startsWith("ws://") || name.startsWith("wss://")) { return OpenEnvironment.of(URI.create(name)); }
        if (name.startsWith(MCP)) { return mcp(name.substring(MCP.length()).strip()); }
        if (name.startsWith("http://") || name.startsWith("https://")) {
            throw new IllegalArgumentException("write mcp:" + name + " for an MCP server, or the ws:// address of an"
                    + " OpenEnv server");
        }
        EnvironmentPlugin plugin = EnvironmentPlugin.all().get(name);
        if (plugin != null) { return plugin.factory(); }
        return EnvironmentFactory.of(name.endsWith(".java") ? SourceClass.compile(Path.of(name)) : type(name));
    }

    /** The check for the library is here, because {@link McpTools} cannot be loaded without it. */
    private static EnvironmentFactory mcp(String server) {
        if (server.isEmpty()) {
            throw new IllegalArgumentException("mcp: names no server: add its command or its http address");
        }
        try {
            Class.forName("io.modelcontextprotocol.client.McpClient");
        } catch (ClassNotFoundException missing) {
            throw new IllegalArgumentException("MCP servers need the library io.modelcontextprotocol.sdk:mcp: add it to"
                    + " the dependencies of your program", missing);
        }
        return McpTools.factory(server);
    }

    private static Class<?> type(String name) {
        ClassLoader loader = Objects.requireNonNullElse(Thread.currentThread().getContextClassLoader(),
                Environments.class.getClassLoader());
        try {
            return Class.forName(name, true, loader);
        } catch (ClassNotFoundException | LinkageError missing) {
            throw new IllegalArgumentException("there is no class " + name + " on the class path: name a .java file, or"
                    + " add the jar with the class or plug-in to HONE_CLASSPATH", missing);
        }
    }
}
